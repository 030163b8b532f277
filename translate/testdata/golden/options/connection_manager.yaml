# show: listeners, virtual_hosts
# example: connection-manager
