# show: clusters
# Only those of the installation count; an Upstream counts before them.
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: web, namespace: default}
spec:
  gatewayClassName: fleetgate
  listeners:
    - {name: http, port: 8080, protocol: HTTP}
---
apiVersion: gloo.solo.io/v1
kind: Settings
metadata: {name: default, namespace: fleetgate-system}
spec:
  refreshRate: 60s
  gloo: {circuitBreakers: {maxRequests: 7}, xdsBindAddr: "0.0.0.0:9977"}
  upstreamOptions: {sslParameters: {minimumProtocolVersion: TLSv1_3}}
---
apiVersion: gloo.solo.io/v1
kind: Settings
metadata: {name: default, namespace: default}
spec:
  gloo: {circuitBreakers: {maxRequests: 1}}
---
apiVersion: gloo.solo.io/v1
kind: Upstream
metadata: {name: own, namespace: default}
spec:
  kube: {serviceName: one, servicePort: 80}
  circuitBreakers: {maxRetries: 9}
  sslConfig: {}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: app, namespace: default}
spec:
  parentRefs: [{name: web}]
  rules:
    - backendRefs: [{name: one, port: 80}, {group: gloo.solo.io, kind: Upstream, name: own}]
