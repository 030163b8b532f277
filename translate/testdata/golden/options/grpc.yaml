# show: scoped_listeners, http_filters
# example: grpc
