# Plain YAML, also for `kubectl apply --server-side -f`.
# Made from the types in translate/src/model (`UPDATE_GOLDEN=1 cargo test -p fleetgate definitions`); do not edit.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    helm.sh/resource-policy: keep
  labels:
    app.kubernetes.io/name: fleetgate
    app.kubernetes.io/part-of: fleetgate
  name: upstreams.gloo.solo.io
spec:
  group: gloo.solo.io
  names:
    categories:
    - gloo-gateway
    kind: Upstream
    listKind: UpstreamList
    plural: upstreams
    shortNames:
    - us
    singular: upstream
  scope: Namespaced
  versions:
  - name: v1
    schema:
      openAPIV3Schema:
        description: "A backend, with how it is spoken to."
        properties:
          apiVersion:
            type: string
          kind:
            type: string
          metadata:
            type: object
          spec:
            properties:
              circuitBreakers:
                description: "Limits of each proxy. One that is not set is Envoy's: 1024, and 3 retries."
                properties:
                  maxConnections:
                    minimum: 0
                    type: integer
                  maxPendingRequests:
                    minimum: 0
                    type: integer
                  maxRequests:
                    minimum: 0
                    type: integer
                  maxRetries:
                    minimum: 0
                    type: integer
                  trackRemaining:
                    description: "Show in metrics how much is left of each."
                    type: boolean
                type: object
                x-kubernetes-preserve-unknown-fields: true
              connectionConfig:
                properties:
                  commonHttpProtocolOptions:
                    properties:
                      headersWithUnderscoresAction:
                        enum:
                        - ALLOW
                        - REJECT_REQUEST
                        - DROP_HEADER
                        type: string
                      idleTimeout:
                        description: "A connection without requests is closed after it; 0s for never."
                        pattern: "^(([0-9]+[.]?[0-9]*|[.][0-9]+)(h|m|s|ms|us|µs|ns))+$"
                        type: string
                      maxHeadersCount:
                        maximum: 4294967295
                        minimum: 1
                        type: integer
                      maxStreamDuration:
                        pattern: "^(([0-9]+[.]?[0-9]*|[.][0-9]+)(h|m|s|ms|us|µs|ns))+$"
                        type: string
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                  connectTimeout:
                    description: "5s by default."
                    pattern: "^(([0-9]+[.]?[0-9]*|[.][0-9]+)(h|m|s|ms|us|µs|ns))+$"
                    type: string
                  http1ProtocolOptions:
                    properties:
                      enableTrailers:
                        type: boolean
                      overrideStreamErrorOnInvalidHttpMessage:
                        type: boolean
                      preserveCaseHeaderKeyFormat:
                        description: "Write names of headers as they came."
                        type: boolean
                      properCaseHeaderKeyFormat:
                        description: "Write names of headers as Content-Type."
                        type: boolean
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                  maxRequestsPerConnection:
                    description: "0 for any number."
                    minimum: 0
                    type: integer
                  perConnectionBufferLimitBytes:
                    minimum: 0
                    type: integer
                  tcpKeepalive:
                    description: "Durations are rounded up to seconds. What is not set is the kernel's."
                    properties:
                      keepaliveInterval:
                        description: "A duration of more than a millisecond."
                        pattern: "^(([0-9]+[.]?[0-9]*|[.][0-9]+)(h|m|s|ms|us|µs|ns))+$"
                        type: string
                      keepaliveProbes:
                        maximum: 127
                        minimum: 0
                        type: integer
                      keepaliveTime:
                        description: "A duration of more than a millisecond."
                        pattern: "^(([0-9]+[.]?[0-9]*|[.][0-9]+)(h|m|s|ms|us|µs|ns))+$"
                        type: string
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                type: object
                x-kubernetes-preserve-unknown-fields: true
              disableIstioAutoMtls:
                description: "Never speak Istio's mutual TLS to it unasked."
                type: boolean
              discoveryMetadata:
                description: "A note of k8sgateway's discovery; it changes nothing."
                x-kubernetes-preserve-unknown-fields: true
              dnsRefreshRate:
                description: "How often names are looked up."
                pattern: "^(([0-9]+[.]?[0-9]*|[.][0-9]+)(h|m|s|ms|us|µs|ns))+$"
                type: string
              healthChecks:
                description: "Envoy takes one."
                items:
                  properties:
                    grpcHealthCheck:
                      description: "Needs useHttp2."
                      properties:
                        authority:
                          type: string
                        initialMetadata:
                          items:
                            properties:
                              append:
                                description: "True by default."
                                type: boolean
                              header:
                                properties:
                                  key:
                                    type: string
                                  value:
                                    type: string
                                required:
                                - key
                                - value
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                          type: array
                        serviceName:
                          type: string
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                    healthyEdgeInterval:
                      description: "A duration of more than a millisecond."
                      pattern: "^(([0-9]+[.]?[0-9]*|[.][0-9]+)(h|m|s|ms|us|µs|ns))+$"
                      type: string
                    healthyThreshold:
                      maximum: 4294967295
                      minimum: 1
                      type: integer
                    httpHealthCheck:
                      properties:
                        expectedStatuses:
                          description: "200 by default."
                          items:
                            properties:
                              end:
                                description: "The first that is not among them."
                                x-kubernetes-int-or-string: true
                              start:
                                x-kubernetes-int-or-string: true
                            required:
                            - start
                            - end
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                          type: array
                        host:
                          description: "By default the first DNS name among the hosts, or else the name of the Upstream."
                          type: string
                        method:
                          enum:
                          - METHOD_UNSPECIFIED
                          - GET
                          - HEAD
                          - POST
                          - PUT
                          - DELETE
                          - CONNECT
                          - OPTIONS
                          - TRACE
                          - PATCH
                          type: string
                        path:
                          type: string
                        requestHeadersToAdd:
                          items:
                            properties:
                              append:
                                description: "True by default."
                                type: boolean
                              header:
                                properties:
                                  key:
                                    type: string
                                  value:
                                    type: string
                                required:
                                - key
                                - value
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                          type: array
                        requestHeadersToRemove:
                          items:
                            type: string
                          type: array
                        serviceName:
                          description: "What the header x-envoy-upstream-healthchecked-cluster of the answer begins with."
                          type: string
                        useHttp2:
                          type: boolean
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                    initialJitter:
                      description: "A minute at most."
                      pattern: "^(([0-9]+[.]?[0-9]*|[.][0-9]+)(h|m|s|ms|us|µs|ns))+$"
                      type: string
                    interval:
                      description: "A duration of more than a millisecond."
                      pattern: "^(([0-9]+[.]?[0-9]*|[.][0-9]+)(h|m|s|ms|us|µs|ns))+$"
                      type: string
                    intervalJitter:
                      pattern: "^(([0-9]+[.]?[0-9]*|[.][0-9]+)(h|m|s|ms|us|µs|ns))+$"
                      type: string
                    intervalJitterPercent:
                      minimum: 0
                      type: integer
                    noTrafficInterval:
                      description: "The interval until the first request; 60s by default."
                      pattern: "^(([0-9]+[.]?[0-9]*|[.][0-9]+)(h|m|s|ms|us|µs|ns))+$"
                      type: string
                    reuseConnection:
                      type: boolean
                    tcpHealthCheck:
                      properties:
                        receive:
                          description: "Must be in the answer, in this order."
                          items:
                            properties:
                              text:
                                description: "Bytes in hexadecimal digits."
                                type: string
                            required:
                            - text
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                          type: array
                        send:
                          description: "Without it a connection is enough."
                          properties:
                            text:
                              description: "Bytes in hexadecimal digits."
                              type: string
                          required:
                          - text
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                    timeout:
                      description: "A minute at most."
                      pattern: "^(([0-9]+[.]?[0-9]*|[.][0-9]+)(h|m|s|ms|us|µs|ns))+$"
                      type: string
                    unhealthyEdgeInterval:
                      description: "A duration of more than a millisecond."
                      pattern: "^(([0-9]+[.]?[0-9]*|[.][0-9]+)(h|m|s|ms|us|µs|ns))+$"
                      type: string
                    unhealthyInterval:
                      description: "A duration of more than a millisecond."
                      pattern: "^(([0-9]+[.]?[0-9]*|[.][0-9]+)(h|m|s|ms|us|µs|ns))+$"
                      type: string
                    unhealthyThreshold:
                      maximum: 4294967295
                      minimum: 1
                      type: integer
                  required:
                  - timeout
                  - interval
                  - unhealthyThreshold
                  - healthyThreshold
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                type: array
              ignoreHealthOnHostRemoval:
                description: "A host that is removed gets no more requests, even while it passes its health check."
                type: boolean
              initialConnectionWindowSize:
                description: "Of HTTP/2, in bytes."
                maximum: 2147483647
                minimum: 65535
                type: integer
              initialStreamWindowSize:
                description: "Of HTTP/2, in bytes."
                maximum: 2147483647
                minimum: 65535
                type: integer
              kube:
                description: "A port of a Service."
                properties:
                  selector:
                    additionalProperties:
                      type: string
                    description: "May repeat the selector of the Service, but not narrow it."
                    type: object
                  serviceName:
                    type: string
                  serviceNamespace:
                    description: "By default that of the Upstream."
                    type: string
                  servicePort:
                    maximum: 65535
                    minimum: 1
                    type: integer
                required:
                - serviceName
                - servicePort
                type: object
                x-kubernetes-preserve-unknown-fields: true
              loadBalancerConfig:
                properties:
                  closeConnectionsOnHostSetChange:
                    type: boolean
                  healthyPanicThreshold:
                    description: "With fewer healthy hosts than this percentage all hosts get requests; 50 by default."
                    maximum: 100
                    minimum: 0
                    type: number
                  leastRequest:
                    description: "The default."
                    properties:
                      choiceCount:
                        description: "How many hosts are compared; 2 by default."
                        maximum: 1024
                        minimum: 2
                        type: integer
                      slowStartConfig:
                        properties:
                          aggression:
                            description: "Above 0. With 1 the share grows evenly, with more it grows sooner."
                            type: number
                          minWeightPercent:
                            maximum: 100
                            minimum: 0
                            type: number
                          slowStartWindow:
                            description: "How long a new host gets less than its share."
                            pattern: "^(([0-9]+[.]?[0-9]*|[.][0-9]+)(h|m|s|ms|us|µs|ns))+$"
                            type: string
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                  maglev:
                    description: "By the hash that lbHash of a RouteOption makes."
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                  random:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                  ringHash:
                    description: "By the hash that lbHash of a RouteOption makes."
                    properties:
                      ringHashConfig:
                        properties:
                          maximumRingSize:
                            description: "8388608 by default, and at most."
                            x-kubernetes-int-or-string: true
                          minimumRingSize:
                            description: "1024 by default."
                            x-kubernetes-int-or-string: true
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                  roundRobin:
                    properties:
                      slowStartConfig:
                        properties:
                          aggression:
                            description: "Above 0. With 1 the share grows evenly, with more it grows sooner."
                            type: number
                          minWeightPercent:
                            maximum: 100
                            minimum: 0
                            type: number
                          slowStartWindow:
                            description: "How long a new host gets less than its share."
                            pattern: "^(([0-9]+[.]?[0-9]*|[.][0-9]+)(h|m|s|ms|us|µs|ns))+$"
                            type: string
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                  updateMergeWindow:
                    description: "Changes of health and weight within this time take effect together."
                    pattern: "^(([0-9]+[.]?[0-9]*|[.][0-9]+)(h|m|s|ms|us|µs|ns))+$"
                    type: string
                  useHostnameForHashing:
                    description: "Hosts with DNS names keep their place in the hash table when their addresses change."
                    type: boolean
                type: object
                x-kubernetes-preserve-unknown-fields: true
                x-kubernetes-validations:
                - message: "only one of roundRobin, leastRequest, random, ringHash, maglev may be set"
                  rule: "(has(self.roundRobin) ? 1 : 0) + (has(self.leastRequest) ? 1 : 0) + (has(self.random) ? 1 : 0) + (has(self.ringHash) ? 1 : 0) + (has(self.maglev) ? 1 : 0) <= 1"
              maxConcurrentStreams:
                description: "Of one connection of HTTP/2."
                maximum: 2147483647
                minimum: 1
                type: integer
              outlierDetection:
                description: "Fields and defaults are those of Envoy's outlier detection."
                properties:
                  baseEjectionTime:
                    description: "A duration of more than a millisecond."
                    pattern: "^(([0-9]+[.]?[0-9]*|[.][0-9]+)(h|m|s|ms|us|µs|ns))+$"
                    type: string
                  consecutive5xx:
                    minimum: 0
                    type: integer
                  consecutiveGatewayFailure:
                    minimum: 0
                    type: integer
                  consecutiveLocalOriginFailure:
                    minimum: 0
                    type: integer
                  enforcingConsecutive5xx:
                    maximum: 100
                    minimum: 0
                    type: integer
                  enforcingConsecutiveGatewayFailure:
                    maximum: 100
                    minimum: 0
                    type: integer
                  enforcingConsecutiveLocalOriginFailure:
                    maximum: 100
                    minimum: 0
                    type: integer
                  enforcingLocalOriginSuccessRate:
                    maximum: 100
                    minimum: 0
                    type: integer
                  enforcingSuccessRate:
                    maximum: 100
                    minimum: 0
                    type: integer
                  interval:
                    description: "A duration of more than a millisecond."
                    pattern: "^(([0-9]+[.]?[0-9]*|[.][0-9]+)(h|m|s|ms|us|µs|ns))+$"
                    type: string
                  maxEjectionPercent:
                    maximum: 100
                    minimum: 0
                    type: integer
                  splitExternalLocalOriginErrors:
                    type: boolean
                  successRateMinimumHosts:
                    minimum: 0
                    type: integer
                  successRateRequestVolume:
                    minimum: 0
                    type: integer
                  successRateStdevFactor:
                    minimum: 0
                    type: integer
                type: object
                x-kubernetes-preserve-unknown-fields: true
              overrideStreamErrorOnInvalidHttpMessage:
                description: "An invalid message of HTTP/2 ends its stream, not the connection."
                type: boolean
              pipe:
                description: "A Unix socket of the proxy's machine or pod."
                properties:
                  path:
                    description: "An absolute path, or an abstract name after @."
                    type: string
                required:
                - path
                type: object
                x-kubernetes-preserve-unknown-fields: true
              preconnectPolicy:
                description: "Connections that are held for each one in use."
                properties:
                  perUpstreamPreconnectRatio:
                    maximum: 3
                    minimum: 1
                    type: number
                  predictivePreconnectRatio:
                    maximum: 3
                    minimum: 1
                    type: number
                type: object
                x-kubernetes-preserve-unknown-fields: true
              protocolSelection:
                enum:
                - USE_CONFIGURED_PROTOCOL
                - USE_DOWNSTREAM_PROTOCOL
                type: string
              proxyProtocolVersion:
                description: "Begin each connection with a header of the PROXY protocol, which names the client."
                enum:
                - V1
                - V2
                type: string
              respectDnsTtl:
                description: "Look names up again when their records expire. True unless dnsRefreshRate is set."
                type: boolean
              sslConfig:
                properties:
                  allowRenegotiation:
                    type: boolean
                  alpnProtocols:
                    items:
                      type: string
                    type: array
                  oneWayTls:
                    description: "Show no certificate, even if there is one."
                    type: boolean
                  parameters:
                    properties:
                      cipherSuites:
                        items:
                          type: string
                        type: array
                      ecdhCurves:
                        items:
                          type: string
                        type: array
                      maximumProtocolVersion:
                        enum:
                        - TLS_AUTO
                        - TLSv1_0
                        - TLSv1_1
                        - TLSv1_2
                        - TLSv1_3
                        type: string
                      minimumProtocolVersion:
                        enum:
                        - TLS_AUTO
                        - TLSv1_0
                        - TLSv1_1
                        - TLSv1_2
                        - TLSv1_3
                        type: string
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                  sds:
                    description: "Certificates of the proxy's Istio sidecar."
                    properties:
                      certificatesSecretName:
                        description: "Istio's is istio_server_cert."
                        type: string
                      clusterName:
                        description: "gateway_proxy_sds, if anything."
                        type: string
                      targetUri:
                        description: "127.0.0.1:8234, if anything."
                        type: string
                      validationContextName:
                        description: "Istio's is istio_validation_context."
                        type: string
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                  secretRef:
                    description: "A Secret: ca.crt verifies the hosts, tls.crt and tls.key are shown to them."
                    properties:
                      name:
                        type: string
                      namespace:
                        description: "By default that of the object which refers."
                        type: string
                    required:
                    - name
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                  sni:
                    description: "The name that hosts are asked for."
                    type: string
                  sslFiles:
                    properties:
                      rootCa:
                        description: "A file of the proxy with the CA certificates, such as /etc/ssl/certs/ca-certificates.crt."
                        type: string
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                  verifySubjectAltName:
                    description: "A certificate must have one of these DNS names, URIs or addresses."
                    items:
                      type: string
                    type: array
                type: object
                x-kubernetes-preserve-unknown-fields: true
                x-kubernetes-validations:
                - message: "only one of secretRef, sslFiles, sds may be set"
                  rule: "(has(self.secretRef) ? 1 : 0) + (has(self.sslFiles) ? 1 : 0) + (has(self.sds) ? 1 : 0) <= 1"
              static:
                description: "Hosts that are named here."
                properties:
                  autoSniRewrite:
                    description: "Ask each host for its own name in TLS, unless sslConfig has one. True by default."
                    type: boolean
                  hosts:
                    items:
                      properties:
                        addr:
                          description: "An IP address, or a DNS name that the proxy looks up."
                          type: string
                        loadBalancingWeight:
                          description: "Its share of the requests; 1 by default."
                          maximum: 4294967295
                          minimum: 1
                          type: integer
                        port:
                          maximum: 65535
                          minimum: 1
                          type: integer
                        sniAddr:
                          description: "The name that this host is asked for in TLS."
                          type: string
                      required:
                      - addr
                      - port
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                    type: array
                  useTls:
                    description: "Speak TLS; by default if a port is 443. Certificates are verified only if sslConfig names an authority."
                    type: boolean
                type: object
                x-kubernetes-preserve-unknown-fields: true
              useHttp2:
                description: "Speak HTTP/2; without TLS, with prior knowledge."
                type: boolean
            type: object
            x-kubernetes-preserve-unknown-fields: true
            x-kubernetes-validations:
            - message: "only one of kube, static, pipe may be set"
              rule: "(has(self.kube) ? 1 : 0) + (has(self.static) ? 1 : 0) + (has(self.pipe) ? 1 : 0) <= 1"
          status:
            type: object
            x-kubernetes-preserve-unknown-fields: true
        type: object
    served: true
    storage: true
    subresources:
      status: {}
