# Token buckets limit requests and connections; the most specific one counts.
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: row, namespace: default}
spec:
  gatewayClassName: fleetgate
  listeners:
    - {name: http, protocol: HTTP, port: 10080}
    - {name: named, protocol: HTTP, port: 10080, hostname: named.example.com}
    - {name: other, protocol: HTTP, port: 10081}
    - {name: third, protocol: HTTP, port: 10082}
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
    - backendRefs: [{name: blue, port: 80}]
---
apiVersion: gateway.solo.io/v1
kind: HttpListenerOption
metadata: {name: port, namespace: default}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: row, sectionName: http}]
  options:
    httpLocalRatelimit:
      defaultLimit: {maxTokens: 1, tokensPerFill: 1, fillInterval: 3600s}
      enableXRatelimitHeaders: true
---
apiVersion: gateway.solo.io/v1
kind: VirtualHostOption
metadata: {name: host, namespace: default}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: row, sectionName: named}]
  options:
    ratelimit: {localRatelimit: {maxTokens: 2, tokensPerFill: 1, fillInterval: 3600s}}
---
apiVersion: gateway.solo.io/v1
kind: RouteOption
metadata: {name: own, namespace: default}
spec:
  options:
    ratelimit: {localRatelimit: {maxTokens: 3, tokensPerFill: 1, fillInterval: 3600s}}
---
apiVersion: gateway.solo.io/v1
kind: HttpListenerOption
metadata: {name: each-connection, namespace: default}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: row, sectionName: other}]
  options:
    httpLocalRatelimit: {localRateLimitPerDownstreamConnection: true}
---
apiVersion: gateway.solo.io/v1
kind: HttpListenerOption
metadata: {name: connections, namespace: default}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: row, sectionName: third}]
  options:
    networkLocalRatelimit: {maxTokens: 1, tokensPerFill: 1, fillInterval: 3600s}
    connectionLimit: {maxActiveConnections: 100, delayBeforeClose: 1s}
