# Matches are those of the Gateway API; options say what is done with a path before.
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: row, namespace: default}
spec:
  gatewayClassName: fleetgate
  listeners:
    - {name: http, protocol: HTTP, port: 10080}
    - {name: other, protocol: HTTP, port: 10081}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: app, namespace: default}
spec:
  parentRefs: [{name: row}]
  rules:
    - matches: [{path: {value: /a/b}}]
      backendRefs: [{name: green, port: 80}]
    - matches: [{method: POST, headers: [{name: version, value: v2}], queryParams: [{name: user, value: me}]}]
      backendRefs: [{name: green, port: 80}]
    - backendRefs: [{name: blue, port: 80}]
---
apiVersion: gateway.solo.io/v1
kind: HttpListenerOption
metadata: {name: paths, namespace: default}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: row, sectionName: http}]
  options:
    httpConnectionManagerSettings: {mergeSlashes: true, pathWithEscapedSlashesAction: REJECT_REQUEST}
