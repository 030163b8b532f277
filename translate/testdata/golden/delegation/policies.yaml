# What is higher counts first, unless it lets those below override it.
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: web, namespace: default}
spec:
  gatewayClassName: fleetgate
  listeners:
    - {name: http, port: 8080, protocol: HTTP}
---
apiVersion: gateway.solo.io/v1
kind: RouteOption
metadata: {name: top, namespace: default}
spec: {targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: binding}], options: {timeout: 1s}}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: binding, namespace: default}
spec:
  parentRefs: [{name: web}]
  rules:
    - matches: [{path: {value: /binding}}]
      backendRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: middle}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: middle, namespace: default, annotations: {delegation.gateway.solo.io/inherit-parent-matcher: "true"}}
spec:
  rules:
    - matches: [{path: {value: /middle}}]
      filters: [{type: ResponseHeaderModifier, responseHeaderModifier: {set: [{name: x-by, value: middle}]}}]
      backendRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: child}]
      timeouts: {request: 2s}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: all, namespace: default, annotations: {delegation.gateway.solo.io/enable-policy-overrides: "*"}}
spec:
  parentRefs: [{name: web}]
  rules:
    - matches: [{path: {value: /all}}]
      filters: [{type: ResponseHeaderModifier, responseHeaderModifier: {set: [{name: x-by, value: parent}]}}]
      backendRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: child}]
      timeouts: {request: 1s}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: some, namespace: default, annotations: {delegation.gateway.solo.io/enable-policy-overrides: "cors, timeout"}}
spec:
  parentRefs: [{name: web}]
  rules:
    - matches: [{path: {value: /some}}]
      filters: [{type: ResponseHeaderModifier, responseHeaderModifier: {set: [{name: x-by, value: parent}]}}]
      backendRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: child}]
      timeouts: {request: 1s}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: newer, namespace: default, annotations: {kgateway.dev/inherited-policy-priority: ShallowMergePreferChild}}
spec:
  parentRefs: [{name: web}]
  rules:
    - matches: [{path: {value: /newer}}]
      filters: [{type: ResponseHeaderModifier, responseHeaderModifier: {set: [{name: x-by, value: parent}]}}]
      backendRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: child}]
      timeouts: {request: 1s}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: child, namespace: default, annotations: {delegation.gateway.solo.io/inherit-parent-matcher: "true"}}
spec:
  rules:
    - filters: [{type: ResponseHeaderModifier, responseHeaderModifier: {set: [{name: x-by, value: child}]}}, {type: URLRewrite, urlRewrite: {hostname: child.example.com}}]
      backendRefs: [{name: one, port: 80}]
      timeouts: {request: 3s}
