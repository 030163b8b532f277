# An ALB probes a path that the proxy answers itself, and is trusted as one hop.
# In a cluster, add an Ingress of class alb whose backend is the Service gloo-proxy-row, with these annotations:
#   alb.ingress.kubernetes.io/scheme: internet-facing
#   alb.ingress.kubernetes.io/target-type: instance
#   alb.ingress.kubernetes.io/healthcheck-protocol: HTTP
#   alb.ingress.kubernetes.io/healthcheck-path: /healthz
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: row, namespace: default}
spec:
  gatewayClassName: fleetgate
  listeners:
    - {name: http, protocol: HTTP, port: 10080}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: app, namespace: default}
spec:
  parentRefs: [{name: row}]
  rules:
    - backendRefs: [{name: blue, port: 80}]
---
apiVersion: gateway.solo.io/v1
kind: HttpListenerOption
metadata: {name: alb, namespace: default}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: row}]
  options:
    healthCheck: {path: /healthz}
    httpConnectionManagerSettings: {xffNumTrustedHops: 1}
