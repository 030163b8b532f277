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
  name: upstreamgroups.gloo.solo.io
spec:
  group: gloo.solo.io
  names:
    categories:
    - gloo-gateway
    kind: UpstreamGroup
    listKind: UpstreamGroupList
    plural: upstreamgroups
    shortNames:
    - ug
    singular: upstreamgroup
  scope: Namespaced
  versions:
  - name: v1
    schema:
      openAPIV3Schema:
        description: "Backends with weights, which routes refer to as one."
        properties:
          apiVersion:
            type: string
          kind:
            type: string
          metadata:
            type: object
          spec:
            properties:
              destinations:
                items:
                  properties:
                    destination:
                      description: "One of the two."
                      properties:
                        kube:
                          properties:
                            port:
                              maximum: 65535
                              minimum: 1
                              type: integer
                            ref:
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
                          required:
                          - ref
                          - port
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                        upstream:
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
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                    weight:
                      description: "Its share; 1 by default."
                      maximum: 1000000
                      minimum: 0
                      type: integer
                  required:
                  - destination
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                maxItems: 64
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
