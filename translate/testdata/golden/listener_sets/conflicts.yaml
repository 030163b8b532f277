# show: listeners
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: web, namespace: default}
spec:
  gatewayClassName: fleetgate
  allowedListeners: {namespaces: {from: All}}
  listeners:
    - {name: a, port: 8080, protocol: HTTP, hostname: a.example}
---
apiVersion: gateway.networking.k8s.io/v1
kind: ListenerSet
metadata: {name: older, namespace: default, creationTimestamp: "2026-01-01T00:00:00Z"}
spec:
  parentRef: {name: web}
  listeners:
    - {name: good, port: 8080, protocol: HTTP, hostname: b.example}
    - {name: a, port: 8080, protocol: HTTP, hostname: a.example}
    - {name: tcp, port: 8080, protocol: TCP}
    - {name: sctp, port: 8080, protocol: SCTP}
    - {name: other-port, port: 8443, protocol: HTTP}
---
apiVersion: gateway.networking.k8s.io/v1
kind: ListenerSet
metadata: {name: a-newer, namespace: default, creationTimestamp: "2026-01-02T00:00:00Z"}
spec:
  parentRef: {name: web}
  listeners:
    - {name: b, port: 8080, protocol: HTTP, hostname: b.example}
    - {name: tls, port: 8443, protocol: HTTPS, hostname: x.example, tls: {certificateRefs: [{name: cert}]}}
---
apiVersion: gateway.networking.k8s.io/v1
kind: ListenerSet
metadata: {name: elsewhere, namespace: far, creationTimestamp: "2026-01-03T00:00:00Z"}
spec:
  parentRef: {name: web, namespace: default}
  listeners:
    - {name: b, port: 8080, protocol: HTTP, hostname: b.example}
    - {name: good, port: 8080, protocol: HTTP, hostname: c.example}
