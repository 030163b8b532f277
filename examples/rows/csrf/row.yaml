# Requests that change something are refused, or only counted, unless their origin is known.
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: row, namespace: default}
spec:
  gatewayClassName: fleetgate
  listeners:
    - {name: http, protocol: HTTP, port: 10080}
    - {name: other, protocol: HTTP, port: 10081}
    - {name: third, protocol: HTTP, port: 10082}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: app, namespace: default}
spec:
  parentRefs: [{name: row}]
  rules:
    - matches: [{path: {value: /watched}}]
      filters:
        - {type: ExtensionRef, extensionRef: {group: gateway.solo.io, kind: RouteOption, name: watched}}
      backendRefs: [{name: blue, port: 80}]
    - backendRefs: [{name: blue, port: 80}]
---
apiVersion: gateway.solo.io/v1
kind: HttpListenerOption
metadata: {name: port, namespace: default}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: row, sectionName: http}]
  options:
    csrf:
      filterEnabled: {defaultValue: {numerator: 100, denominator: HUNDRED}}
---
apiVersion: gateway.solo.io/v1
kind: VirtualHostOption
metadata: {name: partners, namespace: default}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: row, sectionName: other}]
  options:
    csrf:
      filterEnabled: {defaultValue: {numerator: 100, denominator: HUNDRED}}
      additionalOrigins: [{exact: A.com, ignoreCase: true}, {suffix: .b.com}, {safeRegex: {regex: "c+[.]com"}}]
---
apiVersion: gateway.solo.io/v1
kind: RouteOption
metadata: {name: watched, namespace: default}
spec:
  options:
    csrf:
      shadowEnabled: {defaultValue: {numerator: 100, denominator: HUNDRED}}
