# A policy of a route counts before that of its virtual host; exposed headers can be united.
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
    - matches: [{path: {value: /own}}]
      filters:
        - {type: ExtensionRef, extensionRef: {group: gateway.solo.io, kind: RouteOption, name: own}}
      backendRefs: [{name: blue, port: 80}]
    - matches: [{path: {value: /none}}]
      filters:
        - {type: ExtensionRef, extensionRef: {group: gateway.solo.io, kind: RouteOption, name: none}}
      backendRefs: [{name: blue, port: 80}]
    - matches: [{path: {value: /filter}}]
      filters:
        - {type: CORS, cors: {allowOrigins: ["https://c.com"]}}
      backendRefs: [{name: blue, port: 80}]
    - backendRefs: [{name: blue, port: 80}]
---
apiVersion: gateway.solo.io/v1
kind: VirtualHostOption
metadata: {name: all, namespace: default}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: row}]
  options:
    cors:
      allowOrigin: ["https://a.com"]
      allowOriginRegex: ['https://[a-z]+\.a\.com']
      allowMethods: ["GET, PUT,"]
      allowHeaders: [x-token]
      exposeHeaders: [x-a]
      maxAge: "600"
      allowCredentials: true
---
apiVersion: gateway.solo.io/v1
kind: VirtualHostOption
metadata: {name: united, namespace: default}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: row, sectionName: other}]
  options:
    corsPolicyMergeSettings: {exposeHeaders: UNION}
---
apiVersion: gateway.solo.io/v1
kind: RouteOption
metadata: {name: own, namespace: default}
spec:
  options:
    cors: {allowOrigin: ["https://b.com"], exposeHeaders: [x-b]}
---
apiVersion: gateway.solo.io/v1
kind: RouteOption
metadata: {name: none, namespace: default}
spec:
  options:
    cors: {disableForRoute: true}
