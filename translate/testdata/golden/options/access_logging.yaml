# show: listeners
# example: access-logging
