# The platform owns the hostname; a team has the routes and their options.
apiVersion: gateway.gloo.solo.io/v1alpha1
kind: DirectResponse
metadata: {name: robots, namespace: gloo-system}
spec: {status: 200, body: "Disallow: /"}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: site, namespace: gloo-system}
spec:
  parentRefs: [{name: http}]
  hostnames: [example.com]
  rules:
    - matches: [{path: {value: /robots.txt}}]
      filters: [{type: ExtensionRef, extensionRef: {group: gateway.gloo.solo.io, kind: DirectResponse, name: robots}}]
    - matches: [{path: {value: /}}]
      backendRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: "*", namespace: shop}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: app, namespace: shop}
spec:
  rules:
    - matches: [{path: {value: /old}}]
      filters: [{type: RequestRedirect, requestRedirect: {hostname: new.example.com, statusCode: 301}}]
    - matches: [{headers: [{name: version, value: v2}]}]
      backendRefs: [{group: gloo.solo.io, kind: Upstream, name: shop-app-80, namespace: gloo-system}]
    - matches: [{path: {value: /group}}]
      backendRefs: [{group: gloo.solo.io, kind: UpstreamGroup, name: all}]
    - matches: [{path: {value: /cors}}]
      filters: [{type: ExtensionRef, extensionRef: {group: gateway.solo.io, kind: RouteOption, name: cors}}]
      backendRefs: [{name: app, port: 80}]
    - matches: [{path: {value: /csrf}}]
      filters: [{type: ExtensionRef, extensionRef: {group: gateway.solo.io, kind: RouteOption, name: csrf}}]
      backendRefs: [{name: app, port: 80}]
    - matches: [{path: {value: /fault}}]
      filters: [{type: ExtensionRef, extensionRef: {group: gateway.solo.io, kind: RouteOption, name: fault}}]
      backendRefs: [{name: app, port: 80}]
    - matches: [{path: {value: /limit}}]
      filters: [{type: ExtensionRef, extensionRef: {group: gateway.solo.io, kind: RouteOption, name: limit}}]
      backendRefs: [{name: app, port: 80}]
    - matches: [{path: {value: /retry}}]
      filters: [{type: ExtensionRef, extensionRef: {group: gateway.solo.io, kind: RouteOption, name: retry}}]
      backendRefs: [{name: app, port: 80}]
    - matches: [{path: {value: /rewrite}}]
      filters: [{type: ExtensionRef, extensionRef: {group: gateway.solo.io, kind: RouteOption, name: rewrite}}]
      backendRefs: [{name: app, port: 80}]
    - matches: [{path: {value: /shadow}}]
      filters: [{type: ExtensionRef, extensionRef: {group: gateway.solo.io, kind: RouteOption, name: shadow}}]
      backendRefs: [{name: app, port: 80}]
    - matches: [{path: {value: /timeout}}]
      filters: [{type: ExtensionRef, extensionRef: {group: gateway.solo.io, kind: RouteOption, name: timeout}}]
      backendRefs: [{name: app, port: 80}]
    - backendRefs: [{name: app, port: 80}]
---
apiVersion: gateway.solo.io/v1
kind: RouteOption
metadata: {name: cors, namespace: shop}
spec:
  options:
    cors: {allowOrigin: ["https://a.example.com"]}
---
apiVersion: gateway.solo.io/v1
kind: RouteOption
metadata: {name: csrf, namespace: shop}
spec:
  options:
    csrf: {filterEnabled: {defaultValue: {numerator: 100, denominator: HUNDRED}}}
---
apiVersion: gateway.solo.io/v1
kind: RouteOption
metadata: {name: fault, namespace: shop}
spec:
  options:
    faults: {abort: {percentage: 100, httpStatus: 418}}
---
apiVersion: gateway.solo.io/v1
kind: RouteOption
metadata: {name: limit, namespace: shop}
spec:
  options:
    ratelimit: {localRatelimit: {maxTokens: 1, fillInterval: 3600s}}
---
apiVersion: gateway.solo.io/v1
kind: RouteOption
metadata: {name: retry, namespace: shop}
spec:
  options:
    retries: {retryOn: 5xx, numRetries: 3}
---
apiVersion: gateway.solo.io/v1
kind: RouteOption
metadata: {name: rewrite, namespace: shop}
spec:
  options:
    prefixRewrite: /rewritten
---
apiVersion: gateway.solo.io/v1
kind: RouteOption
metadata: {name: shadow, namespace: shop}
spec:
  options:
    shadowing: {upstream: {name: legacy, namespace: shop}, percentage: 100}
---
apiVersion: gateway.solo.io/v1
kind: RouteOption
metadata: {name: timeout, namespace: shop}
spec:
  options:
    timeout: 0.1s
