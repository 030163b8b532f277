# The backend is at 10.64.0.1:18081, the node of a test bed.
apiVersion: v1
kind: Service
metadata: {name: app, namespace: shop}
spec: {ports: [{name: http, port: 80}]}
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: {name: app-1, namespace: shop, labels: {kubernetes.io/service-name: app}}
addressType: IPv4
endpoints: [{addresses: [10.64.0.1]}]
ports: [{name: http, port: 18081}]
---
# As discovery has made it.
apiVersion: gloo.solo.io/v1
kind: Upstream
metadata: {name: shop-app-80, namespace: gloo-system}
spec:
  discoveryMetadata: {}
  kube: {serviceName: app, serviceNamespace: shop, servicePort: 80}
  useHttp2: true
---
apiVersion: gateway.networking.k8s.io/v1
kind: ReferenceGrant
metadata: {name: shop, namespace: gloo-system}
spec:
  from: [{group: gateway.networking.k8s.io, kind: HTTPRoute, namespace: shop}]
  to: [{group: gloo.solo.io, kind: Upstream}]
---
apiVersion: gloo.solo.io/v1
kind: Upstream
metadata: {name: legacy, namespace: shop}
spec:
  static: {hosts: [{addr: 10.64.0.1, port: 18081}]}
  connectionConfig: {tcpKeepalive: {keepaliveTime: 60s}}
  outlierDetection: {interval: 10s}
  healthChecks: [{timeout: 30s, interval: 5s, healthyThreshold: 1, unhealthyThreshold: 3, httpHealthCheck: {path: /checked}}]
---
apiVersion: gloo.solo.io/v1
kind: UpstreamGroup
metadata: {name: all, namespace: shop}
spec:
  destinations: [{weight: 1, destination: {upstream: {name: legacy, namespace: shop}}}]
