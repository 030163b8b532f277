# Headers are added, replaced and removed at all levels; the route has the last word.
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: row, namespace: default}
spec:
  gatewayClassName: fleetgate
  listeners:
    - {name: http, protocol: HTTP, port: 10080}
    - {name: named, protocol: HTTP, port: 10080, hostname: named.example.com}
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
        - {type: RequestHeaderModifier, requestHeaderModifier: {set: [{name: x-filter, value: set}]}}
      backendRefs: [{name: blue, port: 80}]
    - matches: [{headers: [{name: x-colour, value: green}]}]
      backendRefs: [{name: green, port: 80}]
    - backendRefs: [{name: blue, port: 80}]
---
apiVersion: gateway.solo.io/v1
kind: HttpListenerOption
metadata: {name: early, namespace: default}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: row}]
  options:
    httpConnectionManagerSettings:
      earlyHeaderManipulation:
        headersToAdd: [{header: {key: x-colour, value: "%REQ(x-color)%"}, append: false}]
        headersToRemove: [x-color]
---
apiVersion: gateway.solo.io/v1
kind: VirtualHostOption
metadata: {name: all, namespace: default}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: row}]
  options:
    headerManipulation:
      requestHeadersToAdd: [{header: {key: x-seen, value: "by %PROTOCOL%"}}]
      requestHeadersToRemove: [x-private]
      responseHeadersToAdd: [{header: {key: x-level, value: host}, append: false}]
      responseHeadersToRemove: [x-envoy-upstream-service-time]
---
apiVersion: gateway.solo.io/v1
kind: VirtualHostOption
metadata: {name: named, namespace: default}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: row, sectionName: named}]
  options:
    headerManipulation:
      responseHeadersToAdd: [{header: {key: x-level, value: listener}}]
---
apiVersion: gateway.solo.io/v1
kind: RouteOption
metadata: {name: own, namespace: default}
spec:
  options:
    envoyMetadata: {team: {name: shop}}
    headerManipulation:
      requestHeadersToAdd: [{header: {key: x-team, value: "%METADATA(ROUTE:team:name)%"}}]
      responseHeadersToAdd: [{header: {key: x-level, value: route}, append: false}]
