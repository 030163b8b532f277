# One route owns the hostname, and hands parts of it to teams.
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: row, namespace: default}
spec:
  gatewayClassName: fleetgate
  listeners:
    - {name: http, port: 10080, protocol: HTTP}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: site, namespace: default}
spec:
  parentRefs: [{name: row}]
  hostnames: [example.com]
  rules:
    - matches: [{path: {value: /shop}}]
      filters: [{type: ResponseHeaderModifier, responseHeaderModifier: {set: [{name: x-by, value: site}]}}]
      backendRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: "*", namespace: shop}]
    - matches: [{path: {value: /beta}, headers: [{name: x-beta, value: "1"}]}]
      backendRefs: [{group: delegation.gateway.solo.io, kind: label, name: beta, namespace: all}]
    - matches: [{path: {value: /limited}}]
      filters: [{type: ExtensionRef, extensionRef: {group: gateway.solo.io, kind: RouteOption, name: limit}}]
      backendRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: search}]
    - matches: [{path: {value: /gone}}]
      backendRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: gone}]
---
# /admin is not its to serve.
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: cart, namespace: shop}
spec:
  rules:
    - matches: [{path: {value: /shop/cart}}]
      filters: [{type: ResponseHeaderModifier, responseHeaderModifier: {set: [{name: x-by, value: cart}]}}, {type: URLRewrite, urlRewrite: {hostname: cart.internal}}]
      backendRefs: [{group: gloo.solo.io, kind: Upstream, name: cart}]
    - matches: [{path: {value: /admin}}]
      backendRefs: [{group: gloo.solo.io, kind: Upstream, name: cart}]
    - matches: [{path: {value: /shop/search}}]
      backendRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: search, namespace: default}]
---
apiVersion: gloo.solo.io/v1
kind: Upstream
metadata: {name: cart, namespace: shop}
spec:
  static: {hosts: [{addr: 127.0.0.1, port: 18081}]}
---
# Its matches are relative to those of each parent.
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: search, namespace: default, annotations: {delegation.gateway.solo.io/inherit-parent-matcher: "true"}, labels: {delegation.gateway.solo.io/label: beta}}
spec:
  rules:
    - matches: [{path: {value: /v2}}]
      backendRefs: [{name: green, port: 80}]
---
apiVersion: gateway.solo.io/v1
kind: RouteOption
metadata: {name: limit, namespace: default}
spec:
  options: {ratelimit: {localRatelimit: {maxTokens: 1, fillInterval: 1h}}}
---
apiVersion: gateway.solo.io/v1
kind: HttpListenerOption
metadata: {name: limits, namespace: default}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: row}]
  options: {httpLocalRatelimit: {enableXRatelimitHeaders: true}}
