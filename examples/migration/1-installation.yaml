# What the chart of k8sgateway 1.18 leaves in a cluster, and a Gateway behind an NLB. See docs/migration.md.
apiVersion: v1
kind: Namespace
metadata: {name: gloo-system}
---
apiVersion: v1
kind: Namespace
metadata: {name: shop}
---
apiVersion: gateway.networking.k8s.io/v1
kind: GatewayClass
metadata: {name: gloo-gateway}
spec:
  controllerName: solo.io/gloo-gateway
  parametersRef: {group: gateway.gloo.solo.io, kind: GatewayParameters, name: gloo-gateway, namespace: gloo-system}
---
apiVersion: gateway.gloo.solo.io/v1alpha1
kind: GatewayParameters
metadata: {name: gloo-gateway, namespace: gloo-system}
spec:
  kube:
    deployment: {replicas: 1}
    podTemplate: {extraLabels: {gloo: kube-gateway}}
    service: {type: LoadBalancer}
---
apiVersion: gloo.solo.io/v1
kind: Settings
metadata: {name: default, namespace: gloo-system}
spec:
  discoveryNamespace: gloo-system
  refreshRate: 60s
  kubernetesConfigSource: {}
  discovery: {fdsMode: WHITELIST}
  gateway: {validation: {alwaysAccept: true}}
  gloo:
    xdsBindAddr: "0.0.0.0:9977"
    circuitBreakers: {maxRequests: 4096}
    istioOptions: {enableAutoMtls: false}
---
apiVersion: gateway.gloo.solo.io/v1alpha1
kind: GatewayParameters
metadata: {name: nlb, namespace: gloo-system}
spec:
  kube:
    service: {extraAnnotations: {service.beta.kubernetes.io/aws-load-balancer-type: external}}
    podTemplate: {extraLabels: {istio.io/dataplane-mode: ambient}}
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: http, namespace: gloo-system, annotations: {gateway.gloo.solo.io/gateway-parameters-name: nlb}}
spec:
  gatewayClassName: gloo-gateway
  listeners:
    - {name: http, port: 80, protocol: HTTP, allowedRoutes: {namespaces: {from: All}}}
    - {name: nlb, port: 81, protocol: HTTP, allowedRoutes: {namespaces: {from: All}}}
---
apiVersion: gateway.solo.io/v1
kind: ListenerOption
metadata: {name: http, namespace: gloo-system}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: http, sectionName: http}]
  options:
    perConnectionBufferLimitBytes: 42000
    socketOptions: [{description: keepalive, level: 1, name: 9, intValue: 1, state: STATE_PREBIND}]
    accessLoggingService:
      accessLog: [{fileSink: {path: /dev/stdout, jsonFormat: {logged: "%REQ(:PATH)%"}}}]
---
apiVersion: gateway.solo.io/v1
kind: ListenerOption
metadata: {name: nlb, namespace: gloo-system}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: http, sectionName: nlb}]
  options: {proxyProtocol: {}}
---
apiVersion: gateway.solo.io/v1
kind: HttpListenerOption
metadata: {name: http, namespace: gloo-system}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: http}]
  options:
    healthCheck: {path: /healthz}
    buffer: {maxRequestBytes: 1024}
---
apiVersion: gateway.solo.io/v1
kind: VirtualHostOption
metadata: {name: http, namespace: gloo-system}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: http}]
  options:
    headerManipulation: {responseHeadersToAdd: [{header: {key: x-gateway, value: edge}}]}
