# The chart fleetgate-hub in the first cluster of a test bed: the others reach its node, and there are no volumes.
host: 10.64.0.1
service:
  type: NodePort
  ports: {hub: 30010, nats: 30042}
fleet: {partitions: 4}
distributor:
  persistence: {enabled: false}
nats:
  persistence: {enabled: false, size: 4Gi}
