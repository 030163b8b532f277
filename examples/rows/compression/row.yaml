# Answers are compressed for clients that take gzip.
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
metadata: {name: gzip, namespace: default}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: row}]
  options:
    gzip:
      contentType: [application/json]
      contentLength: 50
      compressionLevel: BEST
      compressionStrategy: FILTERED
      memoryLevel: 5
      windowBits: 12
      disableOnEtagHeader: true
      removeAcceptEncodingHeader: true
