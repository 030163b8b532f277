# Cycles, children that are missing or have hostnames, a parent that cannot be done: the rest is served.
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: web, namespace: default}
spec:
  gatewayClassName: fleetgate
  listeners:
    - {name: http, port: 8080, protocol: HTTP}
---
apiVersion: gateway.gloo.solo.io/v1alpha1
kind: DirectResponse
metadata: {name: no-entry, namespace: default}
spec: {status: 403}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: top, namespace: default}
spec:
  parentRefs: [{name: web}]
  rules:
    - matches: [{path: {value: /a}}]
      backendRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: a}]
    - matches: [{path: {value: /missing}}]
      backendRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: missing}]
    - matches: [{path: {value: /hosts}}]
      backendRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: hosts}]
    - matches: [{path: {value: /self}}]
      backendRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: top}]
    - matches: [{path: {value: /answer}}]
      filters: [{type: ExtensionRef, extensionRef: {group: gateway.gloo.solo.io, kind: DirectResponse, name: no-entry}}]
      backendRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: answer}]
    - matches: [{path: {value: /other}}]
      backendRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: other}]
    - matches: [{path: {value: /filters}}]
      backendRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: "*", namespace: none, filters: [{type: ResponseHeaderModifier, responseHeaderModifier: {set: [{name: x-by, value: x}]}}]}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: a, namespace: default}
spec:
  rules:
    - matches: [{path: {value: /a/b}}]
      backendRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: b}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: b, namespace: default}
spec:
  rules:
    - matches: [{path: {value: /a/b/a}}]
      backendRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: a}]
    - matches: [{path: {value: /a/b/1}}]
      backendRefs: [{name: one, port: 80}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: hosts, namespace: default}
spec:
  hostnames: [a.example.com]
  rules:
    - matches: [{path: {value: /hosts}}]
      backendRefs: [{name: one, port: 80}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: answer, namespace: default}
spec:
  rules:
    - matches: [{path: {value: /answer/1}}]
      backendRefs: [{name: one, port: 80}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: other, namespace: default}
spec:
  parentRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: a}]
  rules:
    - matches: [{path: {value: /other}}]
      backendRefs: [{name: one, port: 80}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: GRPCRoute
metadata: {name: rpc, namespace: default}
spec:
  parentRefs: [{name: web}]
  rules:
    - backendRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: a}]
