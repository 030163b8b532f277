# show: listeners
# example: tcp-keepalive
