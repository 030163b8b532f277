# An Upstream gets copies of a share of the requests, in place of the mirrors of the rule.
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
    - matches: [{path: {value: /all}}]
      filters:
        - {type: ExtensionRef, extensionRef: {group: gateway.solo.io, kind: RouteOption, name: all}}
        - {type: RequestMirror, requestMirror: {backendRef: {name: green, port: 80}}}
      backendRefs: [{name: blue, port: 80}]
    - matches: [{path: {value: /none}}]
      filters:
        - {type: ExtensionRef, extensionRef: {group: gateway.solo.io, kind: RouteOption, name: none}}
      backendRefs: [{name: blue, port: 80}]
    - backendRefs: [{name: blue, port: 80}]
---
apiVersion: gloo.solo.io/v1
kind: Upstream
metadata: {name: green, namespace: default}
spec:
  static: {hosts: [{addr: 127.0.0.1, port: 18082}]}
---
apiVersion: gloo.solo.io/v1
kind: Upstream
metadata: {name: red, namespace: default}
spec:
  static: {hosts: [{addr: 127.0.0.1, port: 18083}]}
---
apiVersion: gateway.solo.io/v1
kind: RouteOption
metadata: {name: all, namespace: default}
spec:
  options:
    shadowing: {upstream: {name: red, namespace: default}, percentage: 100}
---
apiVersion: gateway.solo.io/v1
kind: RouteOption
metadata: {name: none, namespace: default}
spec:
  options:
    shadowing: {upstream: {name: green}, percentage: 0}
