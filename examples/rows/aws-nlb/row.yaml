# The Service asks for an NLB, which tells the address of the client by the PROXY protocol.
apiVersion: gateway.gloo.solo.io/v1alpha1
kind: GatewayParameters
metadata: {name: nlb, namespace: default}
spec:
  kube:
    service:
      type: LoadBalancer
      extraAnnotations:
        service.beta.kubernetes.io/aws-load-balancer-type: external
        service.beta.kubernetes.io/aws-load-balancer-scheme: internet-facing
        service.beta.kubernetes.io/aws-load-balancer-nlb-target-type: instance
        service.beta.kubernetes.io/aws-load-balancer-proxy-protocol: "*"
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: row, namespace: default, annotations: {gateway.gloo.solo.io/gateway-parameters-name: nlb}}
spec:
  gatewayClassName: fleetgate
  listeners:
    - {name: http, protocol: HTTP, port: 10080}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: app, namespace: default}
spec:
  parentRefs: [{name: row}]
  rules:
    - backendRefs: [{name: blue, port: 80}]
---
# An NLB forgets a connection after 350 s of silence.
apiVersion: gateway.solo.io/v1
kind: ListenerOption
metadata: {name: nlb, namespace: default}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: row}]
  options:
    proxyProtocol: {}
    socketOptions:
      - {description: SO_KEEPALIVE, level: 1, name: 9, intValue: 1, state: STATE_PREBIND}
      - {description: TCP_KEEPIDLE, level: 6, name: 4, intValue: 240, state: STATE_PREBIND}
