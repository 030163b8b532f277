# Hosts that are ill get no requests. Nothing listens at 18089.
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: row, namespace: default}
spec:
  gatewayClassName: fleetgate
  listeners:
    - {name: http, port: 10080, protocol: HTTP}
---
apiVersion: gloo.solo.io/v1
kind: Upstream
metadata: {name: http, namespace: default}
spec:
  static: {hosts: [{addr: 127.0.0.1, port: 18081}, {addr: 127.0.0.1, port: 18089}]}
  loadBalancerConfig: {healthyPanicThreshold: 0}
  healthChecks:
    - timeout: 30s
      interval: 1s
      healthyThreshold: 1
      unhealthyThreshold: 1
      httpHealthCheck: {path: /status/204, expectedStatuses: [{start: 204, end: 205}], requestHeadersToAdd: [{header: {key: x-check, value: "1"}}]}
---
apiVersion: gloo.solo.io/v1
kind: Upstream
metadata: {name: ill, namespace: default}
spec:
  static: {hosts: [{addr: 127.0.0.1, port: 18081}]}
  loadBalancerConfig: {healthyPanicThreshold: 0}
  healthChecks:
    - timeout: 30s
      interval: 1s
      healthyThreshold: 1
      unhealthyThreshold: 1
      httpHealthCheck: {path: /status/500}
---
apiVersion: gloo.solo.io/v1
kind: Upstream
metadata: {name: tcp, namespace: default}
spec:
  static: {hosts: [{addr: 127.0.0.1, port: 18081}, {addr: 127.0.0.1, port: 18089}]}
  loadBalancerConfig: {healthyPanicThreshold: 0}
  healthChecks:
    - timeout: 30s
      interval: 1s
      healthyThreshold: 1
      unhealthyThreshold: 1
      tcpHealthCheck: {}
---
apiVersion: gloo.solo.io/v1
kind: Upstream
metadata: {name: grpc, namespace: default}
spec:
  static: {hosts: [{addr: 127.0.0.1, port: 18082}]}
  useHttp2: true
  loadBalancerConfig: {healthyPanicThreshold: 0}
  healthChecks:
    - timeout: 30s
      interval: 1s
      healthyThreshold: 1
      unhealthyThreshold: 1
      grpcHealthCheck: {authority: rpc.internal}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: app, namespace: default}
spec:
  parentRefs: [{name: row}]
  rules:
    - matches: [{path: {value: /http}}]
      backendRefs: [{group: gloo.solo.io, kind: Upstream, name: http}]
    - matches: [{path: {value: /ill}}]
      backendRefs: [{group: gloo.solo.io, kind: Upstream, name: ill}]
    - matches: [{path: {value: /tcp}}]
      backendRefs: [{group: gloo.solo.io, kind: Upstream, name: tcp}]
    - matches: [{path: {value: /grpc}}]
      backendRefs: [{group: gloo.solo.io, kind: Upstream, name: grpc}]
---
apiVersion: gloo.solo.io/v1
kind: Upstream
metadata: {name: outliers, namespace: default}
spec:
  static: {hosts: [{addr: 127.0.0.1, port: 18082}]}
  loadBalancerConfig: {healthyPanicThreshold: 0}
  outlierDetection: {consecutive5xx: 2, baseEjectionTime: 5m, maxEjectionPercent: 100}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: status, namespace: default}
spec:
  parentRefs: [{name: row}]
  rules:
    - matches: [{path: {value: /status}}]
      backendRefs: [{group: gloo.solo.io, kind: Upstream, name: outliers}]
