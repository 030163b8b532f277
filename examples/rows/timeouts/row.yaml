# Limits on a request, on silence and on a stream; an option counts before the timeouts of the rule.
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
    - matches: [{path: {value: /long}}]
      filters:
        - {type: ExtensionRef, extensionRef: {group: gateway.solo.io, kind: RouteOption, name: long}}
      timeouts: {request: 1ms}
      backendRefs: [{name: blue, port: 80}]
    - matches: [{path: {value: /short}}]
      filters:
        - {type: ExtensionRef, extensionRef: {group: gateway.solo.io, kind: RouteOption, name: short}}
      backendRefs: [{name: blue, port: 80}]
    - matches: [{path: {value: /idle}}]
      filters:
        - {type: ExtensionRef, extensionRef: {group: gateway.solo.io, kind: RouteOption, name: idle}}
      backendRefs: [{name: blue, port: 80}]
    - matches: [{path: {value: /stream}}]
      filters:
        - {type: ExtensionRef, extensionRef: {group: gateway.solo.io, kind: RouteOption, name: stream}}
      backendRefs: [{name: blue, port: 80}]
    - backendRefs: [{name: blue, port: 80}]
---
apiVersion: gateway.solo.io/v1
kind: RouteOption
metadata: {name: long, namespace: default}
spec:
  options:
    timeout: 100s
---
apiVersion: gateway.solo.io/v1
kind: RouteOption
metadata: {name: short, namespace: default}
spec:
  options:
    timeout: 0.05s
---
apiVersion: gateway.solo.io/v1
kind: RouteOption
metadata: {name: idle, namespace: default}
spec:
  options:
    idleTimeout: 0.1s
---
apiVersion: gateway.solo.io/v1
kind: RouteOption
metadata: {name: stream, namespace: default}
spec:
  options:
    maxStreamDuration: {maxStreamDuration: 0.1s, grpcTimeoutHeaderMax: 10s, grpcTimeoutHeaderOffset: 0.01s}
---
apiVersion: gateway.solo.io/v1
kind: HttpListenerOption
metadata: {name: port, namespace: default}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: row, sectionName: other}]
  options:
    httpConnectionManagerSettings:
      streamIdleTimeout: 0.1s
      idleTimeout: 300s
      requestTimeout: 200s
      requestHeadersTimeout: 100s
      drainTimeout: 5s
      delayedCloseTimeout: 1s
      maxConnectionDuration: 3600s
      maxStreamDuration: 600s
