# show: listeners
# example: tracing
