# show: listeners, virtual_hosts
# example: timeouts
