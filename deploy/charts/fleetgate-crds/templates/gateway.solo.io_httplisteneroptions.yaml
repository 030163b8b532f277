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
  name: httplisteneroptions.gateway.solo.io
spec:
  group: gateway.solo.io
  names:
    categories:
    - gloo-gateway
    kind: HttpListenerOption
    listKind: HttpListenerOptionList
    plural: httplisteneroptions
    shortNames:
    - hlisopts
    - ghlisopts
    singular: httplisteneroption
  scope: Namespaced
  versions:
  - name: v1
    schema:
      openAPIV3Schema:
        description: "Options for the requests of ports."
        properties:
          apiVersion:
            type: string
          kind:
            type: string
          metadata:
            type: object
          spec:
            properties:
              options:
                properties:
                  buffer:
                    description: "Requests are read whole before a backend gets them."
                    properties:
                      maxRequestBytes:
                        description: "Larger bodies are answered with 413."
                        maximum: 4294967295
                        minimum: 1
                        type: integer
                    required:
                    - maxRequestBytes
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                  connectionLimit:
                    properties:
                      delayBeforeClose:
                        pattern: "^(([0-9]+[.]?[0-9]*|[.][0-9]+)(h|m|s|ms|us|µs|ns))+$"
                        type: string
                      maxActiveConnections:
                        maximum: 4294967295
                        minimum: 1
                        type: integer
                    required:
                    - maxActiveConnections
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                  csrf:
                    properties:
                      additionalOrigins:
                        description: "Hosts, with their port, that are allowed beside the request's own."
                        items:
                          properties:
                            contains:
                              type: string
                            exact:
                              type: string
                            ignoreCase:
                              type: boolean
                            prefix:
                              type: string
                            safeRegex:
                              properties:
                                googleRe2:
                                  description: "Says nothing: there is no other engine."
                                  type: object
                                  x-kubernetes-preserve-unknown-fields: true
                                regex:
                                  description: "In RE2 syntax."
                                  type: string
                              required:
                              - regex
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            suffix:
                              type: string
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        type: array
                      filterEnabled:
                        description: "Share of the requests that are refused for a wrong origin; none if unset."
                        properties:
                          defaultValue:
                            properties:
                              denominator:
                                enum:
                                - HUNDRED
                                - TEN_THOUSAND
                                - MILLION
                                type: string
                              numerator:
                                minimum: 0
                                type: integer
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                          runtimeKey:
                            type: string
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                      shadowEnabled:
                        description: "Share of those that are only counted."
                        properties:
                          defaultValue:
                            properties:
                              denominator:
                                enum:
                                - HUNDRED
                                - TEN_THOUSAND
                                - MILLION
                                type: string
                              numerator:
                                minimum: 0
                                type: integer
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                          runtimeKey:
                            type: string
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                  grpcJsonTranscoder:
                    description: "JSON is translated to gRPC."
                    properties:
                      autoMapping:
                        type: boolean
                      convertGrpcStatus:
                        type: boolean
                      ignoreUnknownQueryParameters:
                        type: boolean
                      ignoredQueryParameters:
                        items:
                          type: string
                        type: array
                      matchIncomingRequestRoute:
                        description: "The route is chosen by the path that came, not by that of the gRPC method."
                        type: boolean
                      printOptions:
                        properties:
                          addWhitespace:
                            type: boolean
                          alwaysPrintEnumsAsInts:
                            type: boolean
                          alwaysPrintPrimitiveFields:
                            type: boolean
                          preserveProtoFieldNames:
                            type: boolean
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                      protoDescriptor:
                        description: "A file of the proxy with a descriptor set."
                        type: string
                      protoDescriptorBin:
                        description: "A descriptor set in base64."
                        type: string
                      services:
                        items:
                          type: string
                        type: array
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    x-kubernetes-validations:
                    - message: "only one of protoDescriptor, protoDescriptorBin may be set"
                      rule: "(has(self.protoDescriptor) ? 1 : 0) + (has(self.protoDescriptorBin) ? 1 : 0) <= 1"
                  grpcWeb:
                    description: "gRPC-Web is translated to gRPC."
                    properties:
                      disable:
                        type: boolean
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                  gzip:
                    properties:
                      compressionLevel:
                        enum:
                        - DEFAULT
                        - BEST
                        - SPEED
                        type: string
                      compressionStrategy:
                        enum:
                        - DEFAULT
                        - FILTERED
                        - HUFFMAN
                        - RLE
                        type: string
                      contentLength:
                        description: "Shorter answers are not compressed; 30 bytes if unset."
                        minimum: 0
                        type: integer
                      contentType:
                        items:
                          type: string
                        type: array
                      disableOnEtagHeader:
                        type: boolean
                      memoryLevel:
                        maximum: 9
                        minimum: 1
                        type: integer
                      removeAcceptEncodingHeader:
                        type: boolean
                      windowBits:
                        maximum: 15
                        minimum: 9
                        type: integer
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                  headerValidationSettings:
                    properties:
                      disableHttp1MethodValidation:
                        description: "Holds anyway: all methods are served."
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                  healthCheck:
                    properties:
                      path:
                        description: "The proxy answers it itself, for any host: 200, and 503 while it drains."
                        type: string
                    required:
                    - path
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                  httpConnectionManagerSettings:
                    description: "Settings of Envoy's HTTP connection manager, by their names there."
                    properties:
                      acceptHttp10:
                        description: "True if unset."
                        type: boolean
                      allowChunkedLength:
                        type: boolean
                      appendXForwardedPort:
                        type: boolean
                      codecType:
                        enum:
                        - AUTO
                        - HTTP1
                        - HTTP2
                        type: string
                      defaultHostForHttp10:
                        type: string
                      delayedCloseTimeout:
                        pattern: "^(([0-9]+[.]?[0-9]*|[.][0-9]+)(h|m|s|ms|us|µs|ns))+$"
                        type: string
                      drainTimeout:
                        pattern: "^(([0-9]+[.]?[0-9]*|[.][0-9]+)(h|m|s|ms|us|µs|ns))+$"
                        type: string
                      earlyHeaderManipulation:
                        description: "Done before a route is chosen."
                        properties:
                          headersToAdd:
                            items:
                              properties:
                                append:
                                  description: "True if unset; false replaces what is there."
                                  type: boolean
                                header:
                                  properties:
                                    key:
                                      type: string
                                    value:
                                      description: "May have commands of Envoy's, such as `%REQ(host)%`."
                                      type: string
                                  required:
                                  - key
                                  type: object
                                  x-kubernetes-preserve-unknown-fields: true
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            type: array
                          headersToRemove:
                            items:
                              type: string
                            type: array
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                      enableTrailers:
                        type: boolean
                      forwardClientCertDetails:
                        enum:
                        - SANITIZE
                        - FORWARD_ONLY
                        - APPEND_FORWARD
                        - SANITIZE_SET
                        - ALWAYS_FORWARD_ONLY
                        type: string
                      generateRequestId:
                        type: boolean
                      headersWithUnderscoresAction:
                        enum:
                        - ALLOW
                        - REJECT_CLIENT_REQUEST
                        - DROP_HEADER
                        type: string
                      http2ProtocolOptions:
                        properties:
                          initialConnectionWindowSize:
                            maximum: 2147483647
                            minimum: 65535
                            type: integer
                          initialStreamWindowSize:
                            maximum: 2147483647
                            minimum: 65535
                            type: integer
                          maxConcurrentStreams:
                            maximum: 2147483647
                            minimum: 1
                            type: integer
                          overrideStreamErrorOnInvalidHttpMessage:
                            type: boolean
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                      idleTimeout:
                        pattern: "^(([0-9]+[.]?[0-9]*|[.][0-9]+)(h|m|s|ms|us|µs|ns))+$"
                        type: string
                      internalAddressConfig:
                        properties:
                          cidrRanges:
                            items:
                              properties:
                                addressPrefix:
                                  type: string
                                prefixLen:
                                  maximum: 128
                                  minimum: 0
                                  type: integer
                              required:
                              - addressPrefix
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            type: array
                          unixSockets:
                            type: boolean
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                      maxConnectionDuration:
                        pattern: "^(([0-9]+[.]?[0-9]*|[.][0-9]+)(h|m|s|ms|us|µs|ns))+$"
                        type: string
                      maxHeadersCount:
                        maximum: 4294967295
                        minimum: 1
                        type: integer
                      maxRequestHeadersKb:
                        maximum: 8192
                        minimum: 1
                        type: integer
                      maxRequestsPerConnection:
                        minimum: 0
                        type: integer
                      maxStreamDuration:
                        pattern: "^(([0-9]+[.]?[0-9]*|[.][0-9]+)(h|m|s|ms|us|µs|ns))+$"
                        type: string
                      mergeSlashes:
                        type: boolean
                      normalizePath:
                        description: "True if unset."
                        type: boolean
                      pathWithEscapedSlashesAction:
                        enum:
                        - IMPLEMENTATION_SPECIFIC_DEFAULT
                        - KEEP_UNCHANGED
                        - REJECT_REQUEST
                        - UNESCAPE_AND_REDIRECT
                        - UNESCAPE_AND_FORWARD
                        type: string
                      preserveCaseHeaderKeyFormat:
                        type: boolean
                      preserveExternalRequestId:
                        type: boolean
                      properCaseHeaderKeyFormat:
                        type: boolean
                      proxy100Continue:
                        type: boolean
                      requestHeadersTimeout:
                        pattern: "^(([0-9]+[.]?[0-9]*|[.][0-9]+)(h|m|s|ms|us|µs|ns))+$"
                        type: string
                      requestTimeout:
                        pattern: "^(([0-9]+[.]?[0-9]*|[.][0-9]+)(h|m|s|ms|us|µs|ns))+$"
                        type: string
                      serverHeaderTransformation:
                        description: "If unset: OVERWRITE with a serverName, else PASS_THROUGH."
                        enum:
                        - OVERWRITE
                        - APPEND_IF_ABSENT
                        - PASS_THROUGH
                        type: string
                      serverName:
                        type: string
                      setCurrentClientCertDetails:
                        properties:
                          cert:
                            type: boolean
                          chain:
                            type: boolean
                          dns:
                            type: boolean
                          subject:
                            type: boolean
                          uri:
                            type: boolean
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                      skipXffAppend:
                        type: boolean
                      streamIdleTimeout:
                        description: "1h if unset."
                        pattern: "^(([0-9]+[.]?[0-9]*|[.][0-9]+)(h|m|s|ms|us|µs|ns))+$"
                        type: string
                      stripAnyHostPort:
                        type: boolean
                      tracing:
                        properties:
                          datadogConfig:
                            properties:
                              clusterName:
                                description: "An Upstream, as NAME_NAMESPACE."
                                type: string
                              collectorHostname:
                                type: string
                              collectorUpstreamRef:
                                properties:
                                  name:
                                    type: string
                                  namespace:
                                    description: "Another namespace needs a ReferenceGrant."
                                    type: string
                                required:
                                - name
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              remoteConfig:
                                properties:
                                  disabled:
                                    type: boolean
                                  pollingInterval:
                                    pattern: "^(([0-9]+[.]?[0-9]*|[.][0-9]+)(h|m|s|ms|us|µs|ns))+$"
                                    type: string
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              serviceName:
                                type: string
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                          environmentVariablesForTags:
                            items:
                              properties:
                                defaultValue:
                                  type: string
                                name:
                                  type: string
                                tag:
                                  type: string
                              required:
                              - tag
                              - name
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            type: array
                          literalsForTags:
                            items:
                              properties:
                                tag:
                                  type: string
                                value:
                                  type: string
                              required:
                              - tag
                              - value
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            type: array
                          openTelemetryConfig:
                            description: "OTLP over gRPC; the service has the Gateway's name."
                            properties:
                              clusterName:
                                description: "An Upstream, as NAME_NAMESPACE."
                                type: string
                              collectorUpstreamRef:
                                properties:
                                  name:
                                    type: string
                                  namespace:
                                    description: "Another namespace needs a ReferenceGrant."
                                    type: string
                                required:
                                - name
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                          requestHeadersForTags:
                            items:
                              type: string
                            type: array
                          tracePercentages:
                            description: "Each is 100 if unset."
                            properties:
                              clientSamplePercentage:
                                maximum: 100
                                minimum: 0
                                type: number
                              overallSamplePercentage:
                                maximum: 100
                                minimum: 0
                                type: number
                              randomSamplePercentage:
                                maximum: 100
                                minimum: 0
                                type: number
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                          verbose:
                            type: boolean
                          zipkinConfig:
                            properties:
                              clusterName:
                                description: "An Upstream, as NAME_NAMESPACE."
                                type: string
                              collectorEndpoint:
                                description: "A path, such as /api/v2/spans."
                                type: string
                              collectorEndpointVersion:
                                enum:
                                - HTTP_JSON
                                - HTTP_PROTO
                                type: string
                              collectorUpstreamRef:
                                properties:
                                  name:
                                    type: string
                                  namespace:
                                    description: "Another namespace needs a ReferenceGrant."
                                    type: string
                                required:
                                - name
                                type: object
                                x-kubernetes-preserve-unknown-fields: true
                              sharedSpanContext:
                                type: boolean
                              traceId128bit:
                                type: boolean
                            type: object
                            x-kubernetes-preserve-unknown-fields: true
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                        x-kubernetes-validations:
                        - message: "only one of zipkinConfig, datadogConfig, openTelemetryConfig may be set"
                          rule: "(has(self.zipkinConfig) ? 1 : 0) + (has(self.datadogConfig) ? 1 : 0) + (has(self.openTelemetryConfig) ? 1 : 0) <= 1"
                      upgrades:
                        items:
                          properties:
                            websocket:
                              properties:
                                enabled:
                                  description: "True if unset."
                                  type: boolean
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        type: array
                      useRemoteAddress:
                        description: "True if unset."
                        type: boolean
                      uuidRequestIdConfig:
                        properties:
                          packTraceReason:
                            type: boolean
                          useRequestIdForTraceSampling:
                            type: boolean
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                      via:
                        type: string
                      xffNumTrustedHops:
                        minimum: 0
                        type: integer
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                  httpLocalRatelimit:
                    properties:
                      defaultLimit:
                        description: "For requests whose route and virtual host have no limit."
                        properties:
                          fillInterval:
                            description: "At least 50ms; 1s if unset."
                            pattern: "^(([0-9]+[.]?[0-9]*|[.][0-9]+)(h|m|s|ms|us|µs|ns))+$"
                            type: string
                          maxTokens:
                            maximum: 4294967295
                            minimum: 1
                            type: integer
                          tokensPerFill:
                            description: "1 if unset."
                            maximum: 4294967295
                            minimum: 1
                            type: integer
                        required:
                        - maxTokens
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                      enableXRatelimitHeaders:
                        description: "Answers have x-ratelimit-limit, -remaining and -reset, at all levels."
                        type: boolean
                      localRateLimitPerDownstreamConnection:
                        description: "Each connection has its own bucket, at all levels."
                        type: boolean
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                  networkLocalRatelimit:
                    description: "A limit on new connections."
                    properties:
                      fillInterval:
                        description: "At least 50ms; 1s if unset."
                        pattern: "^(([0-9]+[.]?[0-9]*|[.][0-9]+)(h|m|s|ms|us|µs|ns))+$"
                        type: string
                      maxTokens:
                        maximum: 4294967295
                        minimum: 1
                        type: integer
                      tokensPerFill:
                        description: "1 if unset."
                        maximum: 4294967295
                        minimum: 1
                        type: integer
                    required:
                    - maxTokens
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                  router:
                    properties:
                      dynamicStats:
                        type: boolean
                      suppressEnvoyHeaders:
                        type: boolean
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                type: object
                x-kubernetes-preserve-unknown-fields: true
              targetRefs:
                description: "What the options are for, in the same namespace."
                items:
                  description: "What a policy aims at, in its own namespace."
                  properties:
                    group:
                      type: string
                    kind:
                      type: string
                    name:
                      type: string
                    namespace:
                      description: "That of the policy, if it is set."
                      type: string
                    sectionName:
                      description: "A part of it: a listener of a Gateway, a rule of a route, a port of a Service."
                      type: string
                  required:
                  - kind
                  - name
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                type: array
            type: object
            x-kubernetes-preserve-unknown-fields: true
          status:
            type: object
            x-kubernetes-preserve-unknown-fields: true
        type: object
    served: true
    storage: true
    subresources:
      status: {}
