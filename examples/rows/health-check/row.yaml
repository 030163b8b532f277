# The proxy answers a path itself, for any host, without a route and before any limit.
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: row, namespace: default}
spec:
  gatewayClassName: fleetgate
  listeners:
    - {name: http, protocol: HTTP, port: 10080}
    - {name: other, protocol: HTTP, port: 10081}
---
apiVersion: gateway.solo.io/v1
kind: HttpListenerOption
metadata: {name: probes, namespace: default}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: row, sectionName: http}]
  options:
    healthCheck: {path: /healthz}
    httpLocalRatelimit: {defaultLimit: {maxTokens: 1, fillInterval: 3600s}}
