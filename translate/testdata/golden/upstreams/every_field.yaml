# show: clusters, endpoints
# An end-to-end test gives this file to Envoy.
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
metadata: {name: connections, namespace: default}
spec:
  kube: {serviceName: one, servicePort: 80}
  discoveryMetadata: {labels: {a: b}}
  circuitBreakers: {maxConnections: 1, maxPendingRequests: 2, maxRequests: 3, maxRetries: 4, trackRemaining: true}
  proxyProtocolVersion: V1
  preconnectPolicy: {perUpstreamPreconnectRatio: 1.5, predictivePreconnectRatio: 2}
  loadBalancerConfig: {random: {}}
  connectionConfig:
    maxRequestsPerConnection: 5
    connectTimeout: 6s
    perConnectionBufferLimitBytes: 7000
    tcpKeepalive: {keepaliveProbes: 5, keepaliveTime: 10s, keepaliveInterval: 500ms}
    commonHttpProtocolOptions: {idleTimeout: 8s, maxHeadersCount: 9, maxStreamDuration: 10s, headersWithUnderscoresAction: DROP_HEADER}
    http1ProtocolOptions: {enableTrailers: true, properCaseHeaderKeyFormat: true, overrideStreamErrorOnInvalidHttpMessage: true}
---
apiVersion: gloo.solo.io/v1
kind: Upstream
metadata: {name: grpc, namespace: default}
spec:
  kube: {serviceName: one, servicePort: 80}
  useHttp2: true
  initialStreamWindowSize: 65536
  initialConnectionWindowSize: 131072
  maxConcurrentStreams: 7
  overrideStreamErrorOnInvalidHttpMessage: true
  loadBalancerConfig: {leastRequest: {choiceCount: 3, slowStartConfig: {slowStartWindow: 5s}}}
  healthChecks: [{timeout: 1s, interval: 2s, healthyThreshold: 1, unhealthyThreshold: 2, grpcHealthCheck: {serviceName: a.B, authority: a.example.com, initialMetadata: [{header: {key: a, value: b}}]}}]
---
apiVersion: gloo.solo.io/v1
kind: Upstream
metadata: {name: health, namespace: default}
spec:
  kube: {serviceName: one, servicePort: 80}
  ignoreHealthOnHostRemoval: true
  loadBalancerConfig:
    healthyPanicThreshold: 12.5
    updateMergeWindow: 2s
    closeConnectionsOnHostSetChange: true
    roundRobin: {slowStartConfig: {slowStartWindow: 30s, aggression: 1.5, minWeightPercent: 20}}
  healthChecks:
    - timeout: 1s
      interval: 2s
      healthyThreshold: 1
      unhealthyThreshold: 2
      initialJitter: 3ms
      intervalJitter: 4ms
      intervalJitterPercent: 5
      reuseConnection: false
      noTrafficInterval: 6s
      unhealthyInterval: 7s
      unhealthyEdgeInterval: 8s
      healthyEdgeInterval: 9s
      httpHealthCheck:
        host: a.example.com
        path: /healthz
        method: HEAD
        serviceName: a
        useHttp2: true
        requestHeadersToAdd: [{header: {key: a, value: "100%"}, append: false}]
        requestHeadersToRemove: [user-agent]
        expectedStatuses: [{start: 200, end: "300"}]
  outlierDetection:
    interval: 1s
    baseEjectionTime: 2s
    splitExternalLocalOriginErrors: true
    consecutive5xx: 3
    maxEjectionPercent: 4
    enforcingConsecutive5xx: 5
    enforcingSuccessRate: 6
    successRateMinimumHosts: 7
    successRateRequestVolume: 8
    successRateStdevFactor: 9
    consecutiveGatewayFailure: 10
    enforcingConsecutiveGatewayFailure: 11
    consecutiveLocalOriginFailure: 12
    enforcingConsecutiveLocalOriginFailure: 13
    enforcingLocalOriginSuccessRate: 14
---
apiVersion: gloo.solo.io/v1
kind: Upstream
metadata: {name: pipe, namespace: default}
spec:
  pipe: {path: /run/app.sock}
  protocolSelection: USE_DOWNSTREAM_PROTOCOL
  connectionConfig: {http1ProtocolOptions: {preserveCaseHeaderKeyFormat: true}}
  loadBalancerConfig: {maglev: {}}
  healthChecks: [{timeout: 1s, interval: 2s, healthyThreshold: 1, unhealthyThreshold: 2, tcpHealthCheck: {send: {text: "50494e47"}, receive: [{text: 4f4b}]}}]
---
apiVersion: gloo.solo.io/v1
kind: Upstream
metadata: {name: names, namespace: default}
spec:
  static: {hosts: [{addr: localhost, port: 443}, {addr: 127.0.0.2, port: 443, sniAddr: b.example.com}]}
  dnsRefreshRate: 30s
  respectDnsTtl: true
  loadBalancerConfig: {useHostnameForHashing: true, ringHash: {ringHashConfig: {minimumRingSize: 16, maximumRingSize: "64"}}}
---
apiVersion: gloo.solo.io/v1
kind: Upstream
metadata: {name: nameless, namespace: default}
spec:
  static: {useTls: true, autoSniRewrite: false, hosts: [{addr: localhost, port: 8443}]}
---
apiVersion: gloo.solo.io/v1
kind: Upstream
metadata: {name: tls, namespace: default}
spec:
  kube: {serviceName: one, servicePort: 80}
  proxyProtocolVersion: V2
  sslConfig:
    sslFiles: {rootCa: /etc/ssl/certs/ca-certificates.crt}
    sni: a.example.com
    verifySubjectAltName: [a.example.com, "spiffe://cluster.local/ns/a/sa/b", 10.0.0.1]
    alpnProtocols: [http/1.1, http/1.0]
    allowRenegotiation: true
    parameters: {minimumProtocolVersion: TLSv1_2, maximumProtocolVersion: TLSv1_3, cipherSuites: [ECDHE-RSA-AES128-GCM-SHA256], ecdhCurves: [X25519]}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: app, namespace: default}
spec:
  parentRefs: [{name: web}]
  rules:
    - matches: [{path: {value: /connections}}]
      backendRefs: [{group: gloo.solo.io, kind: Upstream, name: connections}]
    - matches: [{path: {value: /grpc}}]
      backendRefs: [{group: gloo.solo.io, kind: Upstream, name: grpc}]
    - matches: [{path: {value: /health}}]
      backendRefs: [{group: gloo.solo.io, kind: Upstream, name: health}]
    - matches: [{path: {value: /pipe}}]
      backendRefs: [{group: gloo.solo.io, kind: Upstream, name: pipe}]
    - matches: [{path: {value: /names}}]
      backendRefs: [{group: gloo.solo.io, kind: Upstream, name: names}]
    - matches: [{path: {value: /nameless}}]
      backendRefs: [{group: gloo.solo.io, kind: Upstream, name: nameless}]
    - matches: [{path: {value: /tls}}]
      backendRefs: [{group: gloo.solo.io, kind: Upstream, name: tls}]
