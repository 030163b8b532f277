# Without inheritance a child stays within what its parent matches; with it, its matches are relative.
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: web, namespace: default}
spec:
  gatewayClassName: fleetgate
  listeners:
    - {name: http, port: 8080, protocol: HTTP}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: top, namespace: default}
spec:
  parentRefs: [{name: web}]
  rules:
    - matches: [{path: {type: PathPrefix, value: "/a"}, method: GET, headers: [{name: x-a, value: "1"}], queryParams: [{name: q, value: "1"}]}]
      backendRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: within}, {group: gateway.networking.k8s.io, kind: HTTPRoute, name: outside}, {group: gateway.networking.k8s.io, kind: HTTPRoute, name: relative}]
    - matches: [{path: {type: Exact, value: "/e"}}]
      backendRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: relative}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: second, namespace: default}
spec:
  parentRefs: [{name: web}]
  rules:
    - matches: [{path: {value: /s}}]
      backendRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: relative}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: within, namespace: default}
spec:
  rules:
    - matches: [{path: {type: PathPrefix, value: "/a/1"}, method: GET, headers: [{name: x-a, value: "1"}], queryParams: [{name: q, value: "1"}]}, {path: {type: RegularExpression, value: "/a/2/.*"}, method: GET, headers: [{name: x-a, value: "1"}], queryParams: [{name: q, value: "1"}]}]
      backendRefs: [{name: one, port: 80}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: outside, namespace: default}
spec:
  rules:
    - matches: [{path: {type: PathPrefix, value: "/ab"}, method: GET, headers: [{name: x-a, value: "1"}], queryParams: [{name: q, value: "1"}]}]
      backendRefs: [{name: one, port: 80}]
    - matches: [{path: {type: RegularExpression, value: "/a/x|/admin"}, method: GET, headers: [{name: x-a, value: "1"}], queryParams: [{name: q, value: "1"}]}]
      backendRefs: [{name: one, port: 80}]
    - matches: [{path: {type: PathPrefix, value: "/a/method"}, method: PUT, headers: [{name: x-a, value: "1"}], queryParams: [{name: q, value: "1"}]}]
      backendRefs: [{name: one, port: 80}]
    - matches: [{path: {type: PathPrefix, value: "/a/header"}, method: GET, headers: [{name: X-A, value: "2"}, {name: x-a, value: "1"}], queryParams: [{name: q, value: "1"}]}]
      backendRefs: [{name: one, port: 80}]
    - matches: [{path: {type: PathPrefix, value: "/a/query"}, method: GET, headers: [{name: x-a, value: "1"}], queryParams: [{name: Q, value: "1"}]}]
      backendRefs: [{name: one, port: 80}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: relative, namespace: default, annotations: {delegation.gateway.solo.io/inherit-parent-matcher: "true"}}
spec:
  rules:
    - backendRefs: [{name: one, port: 80}]
    - matches: [{path: {type: Exact, value: "/1"}, method: PUT, headers: [{name: X-A, value: "2"}, {name: x-b, value: "2"}]}, {path: {type: RegularExpression, value: "/2/.*"}}]
      backendRefs: [{name: two, port: 80}]
