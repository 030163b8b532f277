# Defaults for all backends. The limit here lets nothing through, so that it shows.
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: row, namespace: default}
spec:
  gatewayClassName: fleetgate
  listeners:
    - {name: http, port: 10080, protocol: HTTP}
---
apiVersion: gloo.solo.io/v1
kind: Settings
metadata: {name: default, namespace: fleetgate-system}
spec:
  refreshRate: 60s
  gloo: {circuitBreakers: {maxPendingRequests: 0}}
---
apiVersion: gloo.solo.io/v1
kind: Upstream
metadata: {name: own, namespace: default}
spec:
  kube: {serviceName: blue, servicePort: 80}
  circuitBreakers: {maxPendingRequests: 100}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: app, namespace: default}
spec:
  parentRefs: [{name: row}]
  rules:
    - matches: [{path: {value: /own}}]
      backendRefs: [{group: gloo.solo.io, kind: Upstream, name: own}]
    - backendRefs: [{name: blue, port: 80}]
