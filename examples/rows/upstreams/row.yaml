# Backends with settings of their own.
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: row, namespace: default}
spec:
  gatewayClassName: fleetgate
  listeners:
    - {name: http, port: 10080, protocol: HTTP}
    - {name: tcp, port: 10081, protocol: TCP}
---
apiVersion: gloo.solo.io/v1
kind: Upstream
metadata: {name: kube, namespace: default}
spec:
  kube: {serviceName: blue, servicePort: 80}
  useHttp2: true
---
apiVersion: gloo.solo.io/v1
kind: Upstream
metadata: {name: in-turn, namespace: default}
spec:
  static: {hosts: [{addr: 127.0.0.1, port: 18081}, {addr: 127.0.0.1, port: 18082}]}
  loadBalancerConfig: {roundRobin: {}}
---
apiVersion: gloo.solo.io/v1
kind: Upstream
metadata: {name: as-asked, namespace: default}
spec:
  kube: {serviceName: blue, servicePort: 80}
  protocolSelection: USE_DOWNSTREAM_PROTOCOL
---
apiVersion: gloo.solo.io/v1
kind: Upstream
metadata: {name: closed, namespace: default}
spec:
  kube: {serviceName: blue, servicePort: 80}
  circuitBreakers: {maxPendingRequests: 0}
---
apiVersion: gloo.solo.io/v1
kind: Upstream
metadata: {name: once, namespace: default}
spec:
  static: {hosts: [{addr: 127.0.0.1, port: 18082}]}
  connectionConfig: {maxRequestsPerConnection: 1, tcpKeepalive: {keepaliveTime: 60s}}
---
apiVersion: gloo.solo.io/v1
kind: Upstream
metadata: {name: consul, namespace: default}
spec:
  consul: {serviceName: web}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: app, namespace: default}
spec:
  parentRefs: [{name: row}]
  rules:
    - matches: [{path: {value: /kube}}]
      backendRefs: [{group: gloo.solo.io, kind: Upstream, name: kube}]
    - matches: [{path: {value: /in-turn}}]
      backendRefs: [{group: gloo.solo.io, kind: Upstream, name: in-turn}]
    - matches: [{path: {value: /as-asked}}]
      backendRefs: [{group: gloo.solo.io, kind: Upstream, name: as-asked}]
    - matches: [{path: {value: /closed}}]
      backendRefs: [{group: gloo.solo.io, kind: Upstream, name: closed}]
    - matches: [{path: {value: /once}}]
      backendRefs: [{group: gloo.solo.io, kind: Upstream, name: once}]
    - matches: [{path: {value: /consul}}]
      backendRefs: [{group: gloo.solo.io, kind: Upstream, name: consul}]
---
apiVersion: gloo.solo.io/v1
kind: UpstreamGroup
metadata: {name: both, namespace: default}
spec:
  destinations:
    - {weight: 1, destination: {upstream: {name: kube}}}
    - {weight: 1, destination: {kube: {ref: {name: green}, port: 80}}}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: group, namespace: default}
spec:
  parentRefs: [{name: row}]
  rules:
    - matches: [{path: {value: /group}}]
      backendRefs: [{group: gloo.solo.io, kind: UpstreamGroup, name: both}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: TCPRoute
metadata: {name: tcp, namespace: default}
spec:
  parentRefs: [{name: row}]
  rules:
    - backendRefs: [{group: gloo.solo.io, kind: Upstream, name: once}]
