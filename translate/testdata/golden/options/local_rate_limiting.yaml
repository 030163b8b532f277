# show: listeners, http_filters, virtual_hosts
# example: local-rate-limiting
