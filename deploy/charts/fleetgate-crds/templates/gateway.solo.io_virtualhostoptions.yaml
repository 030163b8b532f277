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
  name: virtualhostoptions.gateway.solo.io
spec:
  group: gateway.solo.io
  names:
    categories:
    - gloo-gateway
    kind: VirtualHostOption
    listKind: VirtualHostOptionList
    plural: virtualhostoptions
    shortNames:
    - vho
    - vhopts
    - gvho
    singular: virtualhostoption
  scope: Namespaced
  versions:
  - name: v1
    schema:
      openAPIV3Schema:
        description: "Options for the virtual hosts of listeners."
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
                  corsPolicyMergeSettings:
                    properties:
                      exposeHeaders:
                        description: "UNION: routes with a policy of their own expose the headers of the virtual host too."
                        enum:
                        - DEFAULT
                        - UNION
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
                  includeAttemptCountInResponse:
                    description: "Clients get x-envoy-attempt-count."
                    type: boolean
                  includeRequestAttemptCount:
                    description: "Backends get x-envoy-attempt-count."
                    type: boolean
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
                  stats:
                    properties:
                      virtualClusters:
                        items:
                          description: "Requests that are counted apart."
                          properties:
                            method:
                              type: string
                            name:
                              type: string
                            pattern:
                              description: "A regular expression for path and query."
                              type: string
                          required:
                          - name
                          - pattern
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        type: array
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
