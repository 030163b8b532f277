# show: clusters
# placement: pods
# Mutual TLS from a Gateway with the sidecar to Services of the mesh, and where an Upstream asks for it.
apiVersion: gloo.solo.io/v1
kind: Settings
metadata: {name: default, namespace: fleetgate-system}
spec:
  gloo: {istioOptions: {enableAutoMtls: true}}
---
apiVersion: v1
kind: Namespace
metadata: {name: default, labels: {istio-injection: enabled}}
---
apiVersion: gateway.gloo.solo.io/v1alpha1
kind: GatewayParameters
metadata: {name: mesh, namespace: default}
spec:
  kube: {istio: {istioProxyContainer: {}}}
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: web, namespace: default, annotations: {gateway.gloo.solo.io/gateway-parameters-name: mesh}}
spec:
  gatewayClassName: fleetgate
  listeners:
    - {name: http, port: 8080, protocol: HTTP}
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: without, namespace: default}
spec:
  gatewayClassName: fleetgate
  listeners:
    - {name: http, port: 8080, protocol: HTTP}
---
apiVersion: v1
kind: Service
metadata: {name: outside, namespace: default, labels: {security.istio.io/tlsMode: disabled}}
spec: {ports: [{port: 80}]}
---
apiVersion: gloo.solo.io/v1
kind: Upstream
metadata: {name: never, namespace: default}
spec:
  kube: {serviceName: one, servicePort: 80}
  disableIstioAutoMtls: true
---
apiVersion: gloo.solo.io/v1
kind: Upstream
metadata: {name: asked, namespace: default}
spec:
  kube: {serviceName: one, servicePort: 80}
  sslConfig:
    alpnProtocols: [istio]
    sds: {targetUri: "127.0.0.1:8234", certificatesSecretName: istio_server_cert, validationContextName: istio_validation_context}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: app, namespace: default}
spec:
  parentRefs: [{name: web}]
  rules:
    - backendRefs: [{name: one, port: 80}, {name: outside, port: 80}, {group: gloo.solo.io, kind: Upstream, name: never}, {group: gloo.solo.io, kind: Upstream, name: asked}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: without, namespace: default}
spec:
  parentRefs: [{name: without}]
  rules:
    - backendRefs: [{name: one, port: 80}]
