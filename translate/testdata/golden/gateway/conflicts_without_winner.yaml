# show: listeners
# GatewaySpec.listeners, "Handling indistinct Listeners": none of the conflicting ones serves, the others do.
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: web, namespace: default}
spec:
  gatewayClassName: fleetgate
  allowedListeners: {namespaces: {from: Same}}
  listeners:
    - {name: one, port: 80, protocol: HTTP, hostname: same.example}
    - {name: two, port: 80, protocol: HTTP, hostname: same.example}
    - {name: distinct, port: 80, protocol: HTTP, hostname: other.example}
    - {name: tcp, port: 81, protocol: TCP}
    - {name: http, port: 81, protocol: HTTP, hostname: a.example}
    - {name: http-too, port: 81, protocol: HTTP, hostname: b.example}
    - {name: sctp, port: 82, protocol: SCTP}
    - {name: beside-unsupported, port: 82, protocol: HTTP}
---
# A set does not become the winner of its Gateway's conflict; what loses against the Gateway hurts nobody else.
apiVersion: gateway.networking.k8s.io/v1
kind: ListenerSet
metadata: {name: older, namespace: default, creationTimestamp: "2026-01-01T00:00:00Z"}
spec:
  parentRef: {name: web}
  listeners:
    - {name: same, port: 80, protocol: HTTP, hostname: same.example}
    - {name: tcp, port: 80, protocol: TCP}
    - {name: good, port: 80, protocol: HTTP, hostname: set.example}
    - {name: twin, port: 83, protocol: HTTP}
    - {name: twin-too, port: 83, protocol: HTTP}
---
apiVersion: gateway.networking.k8s.io/v1
kind: ListenerSet
metadata: {name: newer, namespace: default, creationTimestamp: "2026-01-02T00:00:00Z"}
spec:
  parentRef: {name: web}
  listeners:
    - {name: late, port: 80, protocol: HTTP, hostname: set.example}
    - {name: twin, port: 83, protocol: HTTP}
    - {name: good, port: 80, protocol: HTTP, hostname: newer.example}
