# Requests are read whole up to a limit, which a virtual host or a route may change or lift.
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
    - matches: [{path: {value: /streams}}]
      filters:
        - {type: ExtensionRef, extensionRef: {group: gateway.solo.io, kind: RouteOption, name: streams}}
      backendRefs: [{name: blue, port: 80}]
    - matches: [{path: {value: /small}}]
      filters:
        - {type: ExtensionRef, extensionRef: {group: gateway.solo.io, kind: RouteOption, name: small}}
      backendRefs: [{name: blue, port: 80}]
    - backendRefs: [{name: blue, port: 80}]
---
apiVersion: gateway.solo.io/v1
kind: ListenerOption
metadata: {name: connections, namespace: default}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: row, sectionName: http}]
  options:
    perConnectionBufferLimitBytes: 42000
---
apiVersion: gateway.solo.io/v1
kind: HttpListenerOption
metadata: {name: requests, namespace: default}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: row}]
  options:
    buffer: {maxRequestBytes: 8}
---
apiVersion: gateway.solo.io/v1
kind: VirtualHostOption
metadata: {name: larger, namespace: default}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: row, sectionName: other}]
  options:
    bufferPerRoute: {buffer: {maxRequestBytes: 16}}
---
apiVersion: gateway.solo.io/v1
kind: RouteOption
metadata: {name: streams, namespace: default}
spec:
  options:
    bufferPerRoute: {disabled: true}
---
apiVersion: gateway.solo.io/v1
kind: RouteOption
metadata: {name: small, namespace: default}
spec:
  options:
    bufferPerRoute: {buffer: {maxRequestBytes: 2}}
