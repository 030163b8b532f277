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
  name: directresponses.gateway.gloo.solo.io
spec:
  group: gateway.gloo.solo.io
  names:
    categories:
    - gloo-gateway
    kind: DirectResponse
    listKind: DirectResponseList
    plural: directresponses
    shortNames:
    - dr
    singular: directresponse
  scope: Namespaced
  versions:
  - name: v1alpha1
    schema:
      openAPIV3Schema:
        description: "An answer that the proxy gives by itself, for rules that refer to it."
        properties:
          apiVersion:
            type: string
          kind:
            type: string
          metadata:
            type: object
          spec:
            properties:
              body:
                description: "Its body, of 4096 bytes at most."
                maxLength: 4096
                type: string
              status:
                description: "The status of the answer."
                maximum: 599
                minimum: 200
                type: integer
            required:
            - status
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
