# show: virtual_hosts
# example: retries
