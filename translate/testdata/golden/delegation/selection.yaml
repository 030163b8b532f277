# By name, by namespace and by label; a child may name its parents, and be attached itself too. Weights do not count.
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
  hostnames: [a.example.com]
  rules:
    - matches: [{path: {value: /a}}]
      backendRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: named, weight: 0}, {name: two, port: 80}]
    - matches: [{path: {value: /b}}]
      backendRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: "*", namespace: team}]
    - matches: [{path: {value: /c}}]
      backendRefs: [{group: delegation.gateway.solo.io, kind: label, name: shop, namespace: all}]
    - matches: [{path: {value: /d}}]
      backendRefs: [{group: delegation.gateway.solo.io, kind: label, name: shop}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: named, namespace: default}
spec:
  parentRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: top}, {name: web}]
  rules:
    - matches: [{path: {value: /a/1}}]
      backendRefs: [{name: one, port: 80}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: any, namespace: team}
spec:
  rules:
    - matches: [{path: {value: /b/1}}]
      backendRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: below, namespace: default}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: below, namespace: default}
spec:
  rules:
    - matches: [{path: {value: /b/1/x}}]
      backendRefs: [{name: one, port: 80}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: of-another, namespace: team}
spec:
  parentRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: other}]
  rules:
    - matches: [{path: {value: /b/2}}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: labelled, namespace: far, labels: {delegation.gateway.solo.io/label: shop}}
spec:
  rules:
    - matches: [{path: {value: /c/1}}]
    - matches: [{path: {value: /d/1}}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: near, namespace: default, labels: {delegation.gateway.solo.io/label: shop}}
spec:
  rules:
    - matches: [{path: {value: /d/2}}]
      backendRefs: [{name: one, port: 80}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: unlabelled, namespace: default}
spec:
  rules:
    - matches: [{path: {value: /c/2}}]
      backendRefs: [{name: one, port: 80}]
