# show: clusters
apiVersion: gloo.solo.io/v1
kind: Settings
metadata: {name: default, namespace: fleetgate-system}
spec:
  gloo: {circuitBreakers: {maxRequests: many}}
  odd: 1
