# A share of the requests is delayed or aborted; a match on a header chooses which.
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
    - matches: [{path: {value: /half}}]
      filters:
        - {type: ExtensionRef, extensionRef: {group: gateway.solo.io, kind: RouteOption, name: half}}
      backendRefs: [{name: blue, port: 80}]
    - matches: [{path: {value: /never}}]
      filters:
        - {type: ExtensionRef, extensionRef: {group: gateway.solo.io, kind: RouteOption, name: never}}
      backendRefs: [{name: blue, port: 80}]
    - matches: [{path: {value: /slow}}]
      filters:
        - {type: ExtensionRef, extensionRef: {group: gateway.solo.io, kind: RouteOption, name: slow}}
      backendRefs: [{name: blue, port: 80}]
    - matches: [{headers: [{name: x-fault, value: abort}]}]
      filters:
        - {type: ExtensionRef, extensionRef: {group: gateway.solo.io, kind: RouteOption, name: teapot}}
      backendRefs: [{name: blue, port: 80}]
    - backendRefs: [{name: blue, port: 80}]
---
apiVersion: gateway.solo.io/v1
kind: RouteOption
metadata: {name: teapot, namespace: default}
spec:
  options:
    faults: {abort: {percentage: 100, httpStatus: 418}}
---
apiVersion: gateway.solo.io/v1
kind: RouteOption
metadata: {name: half, namespace: default}
spec:
  options:
    faults: {abort: {percentage: 50.5, httpStatus: 503}}
---
apiVersion: gateway.solo.io/v1
kind: RouteOption
metadata: {name: never, namespace: default}
spec:
  options:
    faults: {abort: {httpStatus: 503}}
---
apiVersion: gateway.solo.io/v1
kind: RouteOption
metadata: {name: slow, namespace: default}
spec:
  options:
    faults: {delay: {percentage: 100, fixedDelay: 0.05s}}
