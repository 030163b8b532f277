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
  name: routeoptions.gateway.solo.io
spec:
  group: gateway.solo.io
  names:
    categories:
    - gloo-gateway
    kind: RouteOption
    listKind: RouteOptionList
    plural: routeoptions
    shortNames:
    - rto
    - rtopts
    - grto
    singular: routeoption
  scope: Namespaced
  versions:
  - name: v1
    schema:
      openAPIV3Schema:
        description: "Options for rules of HTTPRoutes."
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
                  appendXForwardedHost:
                    description: "A host that is rewritten goes into x-forwarded-host."
                    type: boolean
                  autoHostRewrite:
                    description: "The host becomes the DNS name of the Upstream's host."
                    type: boolean
                  bufferPerRoute:
                    description: "Counts where an HttpListenerOption has `buffer`."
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
                      disabled:
                        type: boolean
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    x-kubernetes-validations:
                    - message: "only one of disabled, buffer may be set"
                      rule: "(has(self.disabled) ? 1 : 0) + (has(self.buffer) ? 1 : 0) <= 1"
                  cors:
                    properties:
                      allowCredentials:
                        type: boolean
                      allowHeaders:
                        items:
                          type: string
                        type: array
                      allowMethods:
                        items:
                          type: string
                        type: array
                      allowOrigin:
                        items:
                          type: string
                        type: array
                      allowOriginRegex:
                        items:
                          type: string
                        type: array
                      disableForRoute:
                        description: "The policy of the virtual host does not count for the route."
                        type: boolean
                      exposeHeaders:
                        items:
                          type: string
                        type: array
                      maxAge:
                        description: Seconds.
                        type: string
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
                  envoyMetadata:
                    additionalProperties:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                    description: "Metadata of Envoy's route, by namespace; logs and headers can name them."
                    type: object
                  faults:
                    properties:
                      abort:
                        properties:
                          httpStatus:
                            maximum: 599
                            minimum: 200
                            type: integer
                          percentage:
                            maximum: 100
                            minimum: 0
                            type: number
                        required:
                        - httpStatus
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                      delay:
                        properties:
                          fixedDelay:
                            pattern: "^(([0-9]+[.]?[0-9]*|[.][0-9]+)(h|m|s|ms|us|µs|ns))+$"
                            type: string
                          percentage:
                            maximum: 100
                            minimum: 0
                            type: number
                        required:
                        - fixedDelay
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                  headerManipulation:
                    properties:
                      requestHeadersToAdd:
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
                      requestHeadersToRemove:
                        items:
                          type: string
                        type: array
                      responseHeadersToAdd:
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
                      responseHeadersToRemove:
                        items:
                          type: string
                        type: array
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                  hostRewrite:
                    type: string
                  hostRewriteHeader:
                    description: "The host is taken from this header."
                    type: string
                  hostRewritePathRegex:
                    description: "The host is made of the path."
                    properties:
                      pattern:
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
                      substitution:
                        type: string
                    required:
                    - pattern
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                  idleTimeout:
                    description: "The longest that nothing moves."
                    pattern: "^(([0-9]+[.]?[0-9]*|[.][0-9]+)(h|m|s|ms|us|µs|ns))+$"
                    type: string
                  lbHash:
                    description: "What Upstreams with ringHash or maglev choose a host by."
                    properties:
                      hashPolicies:
                        items:
                          properties:
                            cookie:
                              properties:
                                name:
                                  type: string
                                path:
                                  type: string
                                ttl:
                                  description: "With it, a client without the cookie is given one."
                                  pattern: "^(([0-9]+[.]?[0-9]*|[.][0-9]+)(h|m|s|ms|us|µs|ns))+$"
                                  type: string
                              type: object
                              x-kubernetes-preserve-unknown-fields: true
                            header:
                              type: string
                            sourceIp:
                              type: boolean
                            terminal:
                              description: "Later policies do not count if this one gives a hash."
                              type: boolean
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        type: array
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                  maxStreamDuration:
                    properties:
                      grpcTimeoutHeaderMax:
                        description: "The header grpc-timeout counts, up to this; 0s for any."
                        pattern: "^(([0-9]+[.]?[0-9]*|[.][0-9]+)(h|m|s|ms|us|µs|ns))+$"
                        type: string
                      grpcTimeoutHeaderOffset:
                        description: "Taken off what that header says."
                        pattern: "^(([0-9]+[.]?[0-9]*|[.][0-9]+)(h|m|s|ms|us|µs|ns))+$"
                        type: string
                      maxStreamDuration:
                        pattern: "^(([0-9]+[.]?[0-9]*|[.][0-9]+)(h|m|s|ms|us|µs|ns))+$"
                        type: string
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                  prefixRewrite:
                    description: "Replaces the prefix that matched."
                    type: string
                  ratelimit:
                    properties:
                      localRatelimit:
                        description: "A token bucket; each proxy has its own."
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
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                  regexRewrite:
                    properties:
                      pattern:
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
                      substitution:
                        type: string
                    required:
                    - pattern
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                  retries:
                    properties:
                      numRetries:
                        description: "Tries after the first; 1 if unset."
                        minimum: 0
                        type: integer
                      perTryTimeout:
                        pattern: "^(([0-9]+[.]?[0-9]*|[.][0-9]+)(h|m|s|ms|us|µs|ns))+$"
                        type: string
                      previousPriorities:
                        description: "Another try avoids the priorities of those before it."
                        properties:
                          updateFrequency:
                            description: "Tries in one priority; 1 if unset."
                            maximum: 1000
                            minimum: 1
                            type: integer
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                      retriableStatusCodes:
                        description: "For the condition retriable-status-codes."
                        items:
                          maximum: 599
                          minimum: 100
                          type: integer
                        type: array
                      retryBackOff:
                        properties:
                          baseInterval:
                            description: "At least 1ms."
                            pattern: "^(([0-9]+[.]?[0-9]*|[.][0-9]+)(h|m|s|ms|us|µs|ns))+$"
                            type: string
                          maxInterval:
                            description: "Ten times baseInterval if unset."
                            pattern: "^(([0-9]+[.]?[0-9]*|[.][0-9]+)(h|m|s|ms|us|µs|ns))+$"
                            type: string
                        required:
                        - baseInterval
                        type: object
                        x-kubernetes-preserve-unknown-fields: true
                      retryOn:
                        description: "Conditions in Envoy's words, with commas between them, such as 5xx,reset."
                        type: string
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                  shadowing:
                    description: "Copies of requests for another backend."
                    properties:
                      percentage:
                        maximum: 100
                        minimum: 0
                        type: number
                      upstream:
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
                    required:
                    - upstream
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                  timeout:
                    description: "Of the whole request, all tries included; 0s for none."
                    pattern: "^(([0-9]+[.]?[0-9]*|[.][0-9]+)(h|m|s|ms|us|µs|ns))+$"
                    type: string
                  tracing:
                    description: "Counts where an HttpListenerOption has tracing."
                    properties:
                      propagate:
                        type: boolean
                      routeDescriptor:
                        description: "Name of the route's spans."
                        type: string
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
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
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
                type: object
                x-kubernetes-preserve-unknown-fields: true
                x-kubernetes-validations:
                - message: "only one of hostRewrite, autoHostRewrite, hostRewritePathRegex, hostRewriteHeader may be set"
                  rule: "(has(self.hostRewrite) ? 1 : 0) + (has(self.autoHostRewrite) ? 1 : 0) + (has(self.hostRewritePathRegex) ? 1 : 0) + (has(self.hostRewriteHeader) ? 1 : 0) <= 1"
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
