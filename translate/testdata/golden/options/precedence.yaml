# show: listeners, virtual_hosts
# A section before the whole, then the oldest. VirtualHostOptions are merged; of the others one counts whole, for the port.
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: row, namespace: default}
spec:
  gatewayClassName: fleetgate
  listeners:
    - {name: http, protocol: HTTP, port: 10080}
    - {name: named, protocol: HTTP, port: 10080, hostname: a.example.com}
    - {name: tcp, protocol: TCP, port: 10083}
---
apiVersion: gateway.solo.io/v1
kind: VirtualHostOption
metadata: {name: old, namespace: default, creationTimestamp: "2026-01-01T00:00:00Z"}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: row}]
  options:
    retries: {numRetries: 0}
    includeRequestAttemptCount: true
---
apiVersion: gateway.solo.io/v1
kind: VirtualHostOption
metadata: {name: new, namespace: default, creationTimestamp: "2026-01-02T00:00:00Z"}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: row}]
  options:
    retries: {numRetries: 7}
    includeAttemptCountInResponse: true
---
apiVersion: gateway.solo.io/v1
kind: VirtualHostOption
metadata: {name: idle, namespace: default, creationTimestamp: "2026-01-03T00:00:00Z"}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: row}]
  options:
    retries: {numRetries: 8}
---
apiVersion: gateway.solo.io/v1
kind: VirtualHostOption
metadata: {name: section, namespace: default, creationTimestamp: "2026-01-04T00:00:00Z"}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: row, sectionName: named}]
  options:
    includeRequestAttemptCount: false
---
apiVersion: gateway.solo.io/v1
kind: ListenerOption
metadata: {name: old, namespace: default, creationTimestamp: "2026-01-01T00:00:00Z"}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: row}]
  options:
    perConnectionBufferLimitBytes: 1000
---
apiVersion: gateway.solo.io/v1
kind: ListenerOption
metadata: {name: new, namespace: default, creationTimestamp: "2026-01-02T00:00:00Z"}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: row}]
  options:
    tcpStats: true
---
apiVersion: gateway.solo.io/v1
kind: ListenerOption
metadata: {name: section, namespace: default, creationTimestamp: "2026-01-03T00:00:00Z"}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: row, sectionName: named}]
  options:
    perConnectionBufferLimitBytes: 2000
---
apiVersion: gateway.solo.io/v1
kind: HttpListenerOption
metadata: {name: a, namespace: default}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: row}]
  options:
    healthCheck: {path: /a}
---
apiVersion: gateway.solo.io/v1
kind: HttpListenerOption
metadata: {name: b, namespace: default}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: row}]
  options:
    router: {suppressEnvoyHeaders: true}
