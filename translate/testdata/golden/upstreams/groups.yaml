# show: virtual_hosts, endpoints
# Destinations share the weight of their group. In the namespace of the installation no grants are needed.
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: web, namespace: default}
spec:
  gatewayClassName: fleetgate
  listeners:
    - {name: http, port: 8080, protocol: HTTP}
    - {name: tcp, port: 5432, protocol: TCP}
---
apiVersion: gloo.solo.io/v1
kind: Upstream
metadata: {name: u, namespace: default}
spec:
  kube: {serviceName: one, servicePort: 80}
---
apiVersion: gloo.solo.io/v1
kind: Upstream
metadata: {name: u, namespace: fleetgate-system}
spec:
  kube: {serviceName: one, servicePort: 80, serviceNamespace: default}
---
apiVersion: gloo.solo.io/v1
kind: UpstreamGroup
metadata: {name: good, namespace: default}
spec:
  destinations:
    - {weight: 3, destination: {upstream: {name: u}}}
    - {weight: 1, destination: {kube: {ref: {name: two}, port: 80}}}
    - {weight: 0, destination: {kube: {ref: {name: one}, port: 80}}}
---
apiVersion: gloo.solo.io/v1
kind: UpstreamGroup
metadata: {name: half, namespace: default}
spec:
  destinations:
    - {weight: 1, destination: {kube: {ref: {name: two}, port: 80}}}
    - {weight: 1, destination: {upstream: {name: u, namespace: fleetgate-system}}}
---
apiVersion: gloo.solo.io/v1
kind: UpstreamGroup
metadata: {name: zero, namespace: default}
spec:
  destinations:
    - {weight: 0, destination: {kube: {ref: {name: one}, port: 80}}}
---
apiVersion: gloo.solo.io/v1
kind: UpstreamGroup
metadata: {name: nothing, namespace: default}
spec:
  destinations:
    - {weight: 1, destination: {}}
---
apiVersion: gloo.solo.io/v1
kind: UpstreamGroup
metadata: {name: subset, namespace: default}
spec:
  destinations:
    - {weight: 1, destination: {kube: {ref: {name: one}, port: 80}, subset: {}}}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: app, namespace: default}
spec:
  parentRefs: [{name: web}]
  rules:
    - matches: [{path: {value: /good}}]
      backendRefs: [{group: gloo.solo.io, kind: UpstreamGroup, name: good}, {name: one, port: 80}]
    - matches: [{path: {value: /half}}]
      backendRefs: [{group: gloo.solo.io, kind: UpstreamGroup, name: half}]
    - matches: [{path: {value: /zero}}]
      backendRefs: [{group: gloo.solo.io, kind: UpstreamGroup, name: zero}]
    - matches: [{path: {value: /missing}}]
      backendRefs: [{group: gloo.solo.io, kind: UpstreamGroup, name: missing}]
    - matches: [{path: {value: /apps/far}}]
      backendRefs: [{group: gloo.solo.io, kind: UpstreamGroup, name: far, namespace: apps}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: TCPRoute
metadata: {name: tcp, namespace: default}
spec:
  parentRefs: [{name: web}]
  rules:
    - backendRefs: [{group: gloo.solo.io, kind: UpstreamGroup, name: good}]
