# show: clusters, virtual_hosts
# Each says why. A rule that leads to one answers 500, and its route says why too.
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: web, namespace: default}
spec:
  gatewayClassName: fleetgate
  listeners:
    - {name: http, port: 8080, protocol: HTTP}
---
apiVersion: gloo.solo.io/v1
kind: Upstream
metadata: {name: consul, namespace: default}
spec:
  consul: {serviceName: a}
---
apiVersion: gloo.solo.io/v1
kind: Upstream
metadata: {name: ec2, namespace: default}
spec:
  awsEc2: {region: us-east-1}
---
apiVersion: gloo.solo.io/v1
kind: Upstream
metadata: {name: misspelt, namespace: default}
spec:
  kube: {serviceName: one, servicePort: 80}
  circuitBreakers: {maxRequest: 1}
---
apiVersion: gloo.solo.io/v1
kind: Upstream
metadata: {name: no-type, namespace: default}
spec: {}
---
apiVersion: gloo.solo.io/v1
kind: Upstream
metadata: {name: two-types, namespace: default}
spec:
  kube: {serviceName: one, servicePort: 80}
  pipe: {path: relative}
  proxyProtocolVersion: V1
---
apiVersion: gloo.solo.io/v1
kind: Upstream
metadata: {name: types, namespace: default}
spec:
  static: {hosts: [{addr: a, port: 0}]}
  useHttp2: "yes"
  proxyProtocolVersion: V3
  protocolSelection: ANY
  initialStreamWindowSize: 1
  maxConcurrentStreams: 0
  dnsRefreshRate: 0s
  connectionConfig: {connectTimeout: "5"}
  circuitBreakers: {maxRequests: -1}
  outlierDetection: {maxEjectionPercent: 101}
  loadBalancerConfig: {healthyPanicThreshold: 101}
  healthChecks: [{timeout: 1s, interval: 1s}]
---
apiVersion: gloo.solo.io/v1
kind: Upstream
metadata: {name: no-hosts, namespace: default}
spec:
  static: {}
---
apiVersion: gloo.solo.io/v1
kind: Upstream
metadata: {name: hosts, namespace: default}
spec:
  static: {hosts: [{addr: "", port: 80, sniAddr: a b}, {addr: "a:80", port: 80}, {addr: a, port: 80}, {addr: a, port: 80, loadBalancingWeight: 4294967295}]}
---
apiVersion: gloo.solo.io/v1
kind: Upstream
metadata: {name: no-service, namespace: default}
spec:
  kube: {serviceName: none, servicePort: 80}
---
apiVersion: gloo.solo.io/v1
kind: Upstream
metadata: {name: no-port, namespace: default}
spec:
  kube: {serviceName: one, servicePort: 81}
---
apiVersion: gloo.solo.io/v1
kind: Upstream
metadata: {name: far, namespace: default}
spec:
  kube: {serviceName: one, servicePort: 80, serviceNamespace: apps}
---
apiVersion: gloo.solo.io/v1
kind: Upstream
metadata: {name: subset, namespace: default}
spec:
  kube: {serviceName: one, servicePort: 80, selector: {version: v2}}
---
apiVersion: gloo.solo.io/v1
kind: Upstream
metadata: {name: balancing, namespace: default}
spec:
  kube: {serviceName: one, servicePort: 80}
  loadBalancerConfig: {roundRobin: {slowStartConfig: {aggression: 0}}, ringHash: {ringHashConfig: {maximumRingSize: 8}}}
---
apiVersion: gloo.solo.io/v1
kind: Upstream
metadata: {name: connections, namespace: default}
spec:
  kube: {serviceName: one, servicePort: 80}
  preconnectPolicy: {predictivePreconnectRatio: 4}
  connectionConfig: {tcpKeepalive: {keepaliveTime: 10h}, http1ProtocolOptions: {properCaseHeaderKeyFormat: true, preserveCaseHeaderKeyFormat: true}}
---
apiVersion: gloo.solo.io/v1
kind: Upstream
metadata: {name: http-check, namespace: default}
spec:
  kube: {serviceName: one, servicePort: 80}
  healthChecks: [{timeout: 1s, interval: 2s, healthyThreshold: 1, unhealthyThreshold: 2, initialJitter: 2m, httpHealthCheck: {host: a/b, method: CONNECT, expectedStatuses: [{start: 200, end: 200}], requestHeadersToAdd: [{header: {key: host, value: ""}}], requestHeadersToRemove: [":path"]}}]
---
apiVersion: gloo.solo.io/v1
kind: Upstream
metadata: {name: checks, namespace: default}
spec:
  kube: {serviceName: one, servicePort: 80}
  healthChecks: [{timeout: 1s, interval: 2s, healthyThreshold: 1, unhealthyThreshold: 2, grpcHealthCheck: {}, tcpHealthCheck: {send: {text: PING}}}, {timeout: 1s, interval: 2s, healthyThreshold: 1, unhealthyThreshold: 2}]
---
apiVersion: gloo.solo.io/v1
kind: Upstream
metadata: {name: tls, namespace: default}
spec:
  kube: {serviceName: one, servicePort: 80}
  sslConfig: {sni: a b, alpnProtocols: [""], sslFiles: {}, sds: {clusterName: xds}, parameters: {minimumProtocolVersion: TLSv1_3, maximumProtocolVersion: TLSv1_2}}
---
apiVersion: gloo.solo.io/v1
kind: Upstream
metadata: {name: own-keys, namespace: default}
spec:
  kube: {serviceName: one, servicePort: 80}
  sslConfig: {sslFiles: {tlsKey: /etc/fleetgate/xds/tls.key}}
---
apiVersion: gloo.solo.io/v1
kind: Upstream
metadata: {name: no-authority, namespace: default}
spec:
  kube: {serviceName: one, servicePort: 80}
  sslConfig: {verifySubjectAltName: [a]}
---
apiVersion: gloo.solo.io/v1
kind: Upstream
metadata: {name: no-secret, namespace: default}
spec:
  kube: {serviceName: one, servicePort: 80}
  sslConfig: {secretRef: {name: none}}
---
apiVersion: gloo.solo.io/v1
kind: Upstream
metadata: {name: far-secret, namespace: default}
spec:
  kube: {serviceName: one, servicePort: 80}
  sslConfig: {secretRef: {name: a, namespace: apps}}
---
apiVersion: gloo.solo.io/v1
kind: Upstream
metadata: {name: wrong-secret, namespace: default}
spec:
  kube: {serviceName: one, servicePort: 80}
  sslConfig: {secretRef: {name: password}}
---
apiVersion: v1
kind: Secret
metadata: {name: password, namespace: default}
stringData: {password: x}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: app, namespace: default}
spec:
  parentRefs: [{name: web}]
  rules:
    - matches: [{path: {value: /missing}}]
      backendRefs: [{group: gloo.solo.io, kind: Upstream, name: missing}]
    - matches: [{path: {value: /consul}}]
      backendRefs: [{group: gloo.solo.io, kind: Upstream, name: consul}]
    - matches: [{path: {value: /no-secret}}]
      backendRefs: [{group: gloo.solo.io, kind: Upstream, name: no-secret}]
