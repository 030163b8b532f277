# What is wrong, unknown or refused by Envoy is told by object and field, and the rest serves.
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
    - matches: [{path: {value: /partly}}]
      filters:
        - {type: ExtensionRef, extensionRef: {group: gateway.solo.io, kind: RouteOption, name: partly}}
      backendRefs: [{name: blue, port: 80}]
    - backendRefs: [{name: blue, port: 80}]
---
# An API server refuses the first mistake at once.
apiVersion: gateway.solo.io/v1
kind: RouteOption
metadata: {name: partly, namespace: default}
spec:
  options:
    prefixRewrite: /new
    faults: {abort: {percentage: 100}}
    waf: {disabled: false}
    timeuot: 1s
