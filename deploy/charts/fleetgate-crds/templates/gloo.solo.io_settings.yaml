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
  name: settings.gloo.solo.io
spec:
  group: gloo.solo.io
  names:
    categories:
    - gloo-gateway
    kind: Settings
    listKind: SettingsList
    plural: settings
    shortNames:
    - st
    singular: settings
  scope: Namespaced
  versions:
  - name: v1
    schema:
      openAPIV3Schema:
        description: "Defaults of an installation: the object named default in its namespace."
        properties:
          apiVersion:
            type: string
          kind:
            type: string
          metadata:
            type: object
          spec:
            properties:
              gloo:
                properties:
                  circuitBreakers:
                    description: "For all Services, and for Upstreams that have none of their own."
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
                  istioOptions:
                    properties:
                      enableAutoMtls:
                        description: "Proxies with Istio's sidecar speak its mutual TLS to the Services of the mesh."
                        type: boolean
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                type: object
                x-kubernetes-preserve-unknown-fields: true
              upstreamOptions:
                properties:
                  sslParameters:
                    description: "For Upstreams in TLS that have none of their own."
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
                type: object
                x-kubernetes-preserve-unknown-fields: true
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
