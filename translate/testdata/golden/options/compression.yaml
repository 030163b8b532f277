# show: http_filters
# example: compression
