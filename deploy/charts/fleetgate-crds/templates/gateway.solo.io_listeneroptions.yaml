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
  name: listeneroptions.gateway.solo.io
spec:
  group: gateway.solo.io
  names:
    categories:
    - gloo-gateway
    kind: ListenerOption
    listKind: ListenerOptionList
    plural: listeneroptions
    shortNames:
    - lisopts
    - glisopts
    singular: listeneroption
  scope: Namespaced
  versions:
  - name: v1
    schema:
      openAPIV3Schema:
        description: "Options for the connections of ports."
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
                  accessLoggingService:
                    description: "Logs of requests, and of connections that TCPRoutes and TLSRoutes take."
                    properties:
                      accessLog:
                        items:
                          description: "One of fileSink and grpcService."
                          properties:
                            fileSink:
                              description: "Without a format, Envoy's own counts."
                              properties:
                                jsonFormat:
                                  type: object
                                  x-kubernetes-preserve-unknown-fields: true
                                path:
                                  description: "A file of the proxy, or /dev/stdout."
                                  type: string
                                stringFormat:
                                  type: string
                              required:
                              - path
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            filter:
                              description: "What is logged; one of the fields."
                              properties:
                                andFilter:
                                  properties:
                                    filters:
                                      items:
                                        x-kubernetes-preserve-unknown-fields: true
                                      minItems: 2
                                      type: array
                                  required:
                                  - filters
                                  type: object
                                  x-kubernetes-preserve-unknown-fields: true
                                durationFilter:
                                  description: "In milliseconds."
                                  properties:
                                    comparison:
                                      properties:
                                        op:
                                          enum:
                                          - EQ
                                          - GE
                                          - LE
                                          type: string
                                        value:
                                          properties:
                                            defaultValue:
                                              minimum: 0
                                              type: integer
                                            runtimeKey:
                                              type: string
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                      required:
                                      - value
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                  required:
                                  - comparison
                                  type: object
                                  x-kubernetes-preserve-unknown-fields: true
                                grpcStatusFilter:
                                  properties:
                                    exclude:
                                      type: boolean
                                    statuses:
                                      items:
                                        enum:
                                        - OK
                                        - CANCELED
                                        - UNKNOWN
                                        - INVALID_ARGUMENT
                                        - DEADLINE_EXCEEDED
                                        - NOT_FOUND
                                        - ALREADY_EXISTS
                                        - PERMISSION_DENIED
                                        - RESOURCE_EXHAUSTED
                                        - FAILED_PRECONDITION
                                        - ABORTED
                                        - OUT_OF_RANGE
                                        - UNIMPLEMENTED
                                        - INTERNAL
                                        - UNAVAILABLE
                                        - DATA_LOSS
                                        - UNAUTHENTICATED
                                        type: string
                                      type: array
                                  type: object
                                  x-kubernetes-preserve-unknown-fields: true
                                headerFilter:
                                  properties:
                                    header:
                                      properties:
                                        exactMatch:
                                          type: string
                                        invertMatch:
                                          type: boolean
                                        name:
                                          type: string
                                        prefixMatch:
                                          type: string
                                        presentMatch:
                                          type: boolean
                                        rangeMatch:
                                          description: "Without its end."
                                          properties:
                                            end:
                                              x-kubernetes-int-or-string: true
                                            start:
                                              x-kubernetes-int-or-string: true
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                        safeRegexMatch:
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
                                        suffixMatch:
                                          type: string
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                  required:
                                  - header
                                  type: object
                                  x-kubernetes-preserve-unknown-fields: true
                                notHealthCheckFilter:
                                  type: object
                                  x-kubernetes-preserve-unknown-fields: true
                                orFilter:
                                  properties:
                                    filters:
                                      items:
                                        x-kubernetes-preserve-unknown-fields: true
                                      minItems: 2
                                      type: array
                                  required:
                                  - filters
                                  type: object
                                  x-kubernetes-preserve-unknown-fields: true
                                responseFlagFilter:
                                  properties:
                                    flags:
                                      description: "Envoy's short codes, such as NR; any if empty."
                                      items:
                                        type: string
                                      type: array
                                  type: object
                                  x-kubernetes-preserve-unknown-fields: true
                                runtimeFilter:
                                  properties:
                                    percentSampled:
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
                                    useIndependentRandomness:
                                      type: boolean
                                  type: object
                                  x-kubernetes-preserve-unknown-fields: true
                                statusCodeFilter:
                                  properties:
                                    comparison:
                                      properties:
                                        op:
                                          enum:
                                          - EQ
                                          - GE
                                          - LE
                                          type: string
                                        value:
                                          properties:
                                            defaultValue:
                                              minimum: 0
                                              type: integer
                                            runtimeKey:
                                              type: string
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                      required:
                                      - value
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                  required:
                                  - comparison
                                  type: object
                                  x-kubernetes-preserve-unknown-fields: true
                                traceableFilter:
                                  type: object
                                  x-kubernetes-preserve-unknown-fields: true
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            grpcService:
                              properties:
                                additionalRequestHeadersToLog:
                                  items:
                                    type: string
                                  type: array
                                additionalResponseHeadersToLog:
                                  items:
                                    type: string
                                  type: array
                                additionalResponseTrailersToLog:
                                  items:
                                    type: string
                                  type: array
                                logName:
                                  type: string
                                staticClusterName:
                                  description: "An Upstream, as NAME_NAMESPACE."
                                  type: string
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        type: array
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                  connectionBalanceConfig:
                    properties:
                      exactBalance:
                        description: "All threads of a proxy get equally many connections."
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                  listenerAccessLoggingService:
                    description: "Logs of all connections, also of those that no listener takes."
                    properties:
                      accessLog:
                        items:
                          description: "One of fileSink and grpcService."
                          properties:
                            fileSink:
                              description: "Without a format, Envoy's own counts."
                              properties:
                                jsonFormat:
                                  type: object
                                  x-kubernetes-preserve-unknown-fields: true
                                path:
                                  description: "A file of the proxy, or /dev/stdout."
                                  type: string
                                stringFormat:
                                  type: string
                              required:
                              - path
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            filter:
                              description: "What is logged; one of the fields."
                              properties:
                                andFilter:
                                  properties:
                                    filters:
                                      items:
                                        x-kubernetes-preserve-unknown-fields: true
                                      minItems: 2
                                      type: array
                                  required:
                                  - filters
                                  type: object
                                  x-kubernetes-preserve-unknown-fields: true
                                durationFilter:
                                  description: "In milliseconds."
                                  properties:
                                    comparison:
                                      properties:
                                        op:
                                          enum:
                                          - EQ
                                          - GE
                                          - LE
                                          type: string
                                        value:
                                          properties:
                                            defaultValue:
                                              minimum: 0
                                              type: integer
                                            runtimeKey:
                                              type: string
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                      required:
                                      - value
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                  required:
                                  - comparison
                                  type: object
                                  x-kubernetes-preserve-unknown-fields: true
                                grpcStatusFilter:
                                  properties:
                                    exclude:
                                      type: boolean
                                    statuses:
                                      items:
                                        enum:
                                        - OK
                                        - CANCELED
                                        - UNKNOWN
                                        - INVALID_ARGUMENT
                                        - DEADLINE_EXCEEDED
                                        - NOT_FOUND
                                        - ALREADY_EXISTS
                                        - PERMISSION_DENIED
                                        - RESOURCE_EXHAUSTED
                                        - FAILED_PRECONDITION
                                        - ABORTED
                                        - OUT_OF_RANGE
                                        - UNIMPLEMENTED
                                        - INTERNAL
                                        - UNAVAILABLE
                                        - DATA_LOSS
                                        - UNAUTHENTICATED
                                        type: string
                                      type: array
                                  type: object
                                  x-kubernetes-preserve-unknown-fields: true
                                headerFilter:
                                  properties:
                                    header:
                                      properties:
                                        exactMatch:
                                          type: string
                                        invertMatch:
                                          type: boolean
                                        name:
                                          type: string
                                        prefixMatch:
                                          type: string
                                        presentMatch:
                                          type: boolean
                                        rangeMatch:
                                          description: "Without its end."
                                          properties:
                                            end:
                                              x-kubernetes-int-or-string: true
                                            start:
                                              x-kubernetes-int-or-string: true
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                        safeRegexMatch:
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
                                        suffixMatch:
                                          type: string
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                  required:
                                  - header
                                  type: object
                                  x-kubernetes-preserve-unknown-fields: true
                                notHealthCheckFilter:
                                  type: object
                                  x-kubernetes-preserve-unknown-fields: true
                                orFilter:
                                  properties:
                                    filters:
                                      items:
                                        x-kubernetes-preserve-unknown-fields: true
                                      minItems: 2
                                      type: array
                                  required:
                                  - filters
                                  type: object
                                  x-kubernetes-preserve-unknown-fields: true
                                responseFlagFilter:
                                  properties:
                                    flags:
                                      description: "Envoy's short codes, such as NR; any if empty."
                                      items:
                                        type: string
                                      type: array
                                  type: object
                                  x-kubernetes-preserve-unknown-fields: true
                                runtimeFilter:
                                  properties:
                                    percentSampled:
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
                                    useIndependentRandomness:
                                      type: boolean
                                  type: object
                                  x-kubernetes-preserve-unknown-fields: true
                                statusCodeFilter:
                                  properties:
                                    comparison:
                                      properties:
                                        op:
                                          enum:
                                          - EQ
                                          - GE
                                          - LE
                                          type: string
                                        value:
                                          properties:
                                            defaultValue:
                                              minimum: 0
                                              type: integer
                                            runtimeKey:
                                              type: string
                                          type: object
                                          x-kubernetes-preserve-unknown-fields: true
                                      required:
                                      - value
                                      type: object
                                      x-kubernetes-preserve-unknown-fields: true
                                  required:
                                  - comparison
                                  type: object
                                  x-kubernetes-preserve-unknown-fields: true
                                traceableFilter:
                                  type: object
                                  x-kubernetes-preserve-unknown-fields: true
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            grpcService:
                              properties:
                                additionalRequestHeadersToLog:
                                  items:
                                    type: string
                                  type: array
                                additionalResponseHeadersToLog:
                                  items:
                                    type: string
                                  type: array
                                additionalResponseTrailersToLog:
                                  items:
                                    type: string
                                  type: array
                                logName:
                                  type: string
                                staticClusterName:
                                  description: "An Upstream, as NAME_NAMESPACE."
                                  type: string
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        type: array
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                  perConnectionBufferLimitBytes:
                    description: "32768 if unset."
                    minimum: 0
                    type: integer
                  proxyProtocol:
                    description: "Connections begin with a header of the PROXY protocol, version 1 or 2."
                    properties:
                      allowRequestsWithoutProxyProtocol:
                        description: "Only where all clients are trusted: each can claim any address."
                        type: boolean
                      rules:
                        items:
                          description: "Keeps a value of the header as metadata of the connection."
                          properties:
                            onTlvPresent:
                              properties:
                                key:
                                  type: string
                                metadataNamespace:
                                  type: string
                              required:
                              - key
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            tlvType:
                              maximum: 255
                              minimum: 0
                              type: integer
                          required:
                          - onTlvPresent
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        type: array
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                  socketOptions:
                    items:
                      description: "Arguments of setsockopt(2)."
                      properties:
                        bufValue:
                          type: string
                        description:
                          type: string
                        intValue:
                          x-kubernetes-int-or-string: true
                        level:
                          x-kubernetes-int-or-string: true
                        name:
                          x-kubernetes-int-or-string: true
                        state:
                          enum:
                          - STATE_PREBIND
                          - STATE_BOUND
                          - STATE_LISTENING
                          type: string
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                    type: array
                  tcpStats:
                    description: "Statistics of the kernel's TCP."
                    type: boolean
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
