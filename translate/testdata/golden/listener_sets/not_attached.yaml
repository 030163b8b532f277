# show: listeners
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: web, namespace: default}
spec:
  gatewayClassName: fleetgate
  listeners:
    - {name: own, port: 8080, protocol: HTTP}
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: foreign, namespace: default}
spec:
  gatewayClassName: other
  allowedListeners: {namespaces: {from: All}}
  listeners: [{name: own, port: 8080, protocol: HTTP}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: GatewayClass
metadata: {name: other}
spec: {controllerName: other.example/controller}
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: broken, namespace: default}
spec:
  gatewayClassName: fleetgate
  allowedListeners: {namespaces: {from: All}}
  listeners: [{name: own, port: 8080, protocol: SCTP}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: ListenerSet
metadata: {name: to-web, namespace: default, creationTimestamp: "2026-01-01T00:00:00Z"}
spec:
  parentRef: {name: web}
  listeners: [{name: extra, port: 8082, protocol: HTTP}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: by-web, namespace: default}
spec:
  parentRefs: [{kind: ListenerSet, name: to-web}]
  rules: [{backendRefs: [{name: one, namespace: default, port: 80}]}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: ListenerSet
metadata: {name: to-foreign, namespace: default, creationTimestamp: "2026-01-01T00:00:00Z"}
spec:
  parentRef: {name: foreign}
  listeners: [{name: extra, port: 8082, protocol: HTTP}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: by-foreign, namespace: default}
spec:
  parentRefs: [{kind: ListenerSet, name: to-foreign}]
  rules: [{backendRefs: [{name: one, namespace: default, port: 80}]}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: ListenerSet
metadata: {name: to-broken, namespace: default, creationTimestamp: "2026-01-01T00:00:00Z"}
spec:
  parentRef: {name: broken}
  listeners: [{name: extra, port: 8082, protocol: HTTP}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: by-broken, namespace: default}
spec:
  parentRefs: [{kind: ListenerSet, name: to-broken}]
  rules: [{backendRefs: [{name: one, namespace: default, port: 80}]}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: ListenerSet
metadata: {name: to-nowhere, namespace: default, creationTimestamp: "2026-01-01T00:00:00Z"}
spec:
  parentRef: {name: nowhere}
  listeners: [{name: extra, port: 8082, protocol: HTTP}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: by-nowhere, namespace: default}
spec:
  parentRefs: [{kind: ListenerSet, name: to-nowhere}]
  rules: [{backendRefs: [{name: one, namespace: default, port: 80}]}]
