# Answers without a backend.
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: row, namespace: default}
spec:
  gatewayClassName: fleetgate
  listeners:
    - {name: http, port: 10080, protocol: HTTP}
---
apiVersion: gateway.gloo.solo.io/v1alpha1
kind: DirectResponse
metadata: {name: robots, namespace: default}
spec:
  status: 200
  body: "Disallow: /100%"
---
apiVersion: gateway.gloo.solo.io/v1alpha1
kind: DirectResponse
metadata: {name: gone, namespace: default}
spec:
  status: 410
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: app, namespace: default}
spec:
  parentRefs: [{name: row}]
  rules:
    - matches: [{path: {value: /robots.txt}}]
      filters: [{type: ExtensionRef, extensionRef: {group: gateway.gloo.solo.io, kind: DirectResponse, name: robots}}, {type: ResponseHeaderModifier, responseHeaderModifier: {set: [{name: x-by, value: gateway}]}}]
    - matches: [{path: {value: /old}}]
      filters: [{type: ExtensionRef, extensionRef: {group: gateway.gloo.solo.io, kind: DirectResponse, name: gone}}]
    - matches: [{path: {value: /both}}]
      filters: [{type: ExtensionRef, extensionRef: {group: gateway.gloo.solo.io, kind: DirectResponse, name: gone}}]
      backendRefs: [{name: blue, port: 80}]
    - backendRefs: [{name: blue, port: 80}]
