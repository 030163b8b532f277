# show: listeners
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: web, namespace: default}
spec:
  gatewayClassName: fleetgate
  listeners:
    - {name: a, port: 8080, protocol: HTTP}
    - {name: b, port: 8080, protocol: HTTP}
    - {name: c, port: 8080, protocol: HTTPS, hostname: x.example, tls: {certificateRefs: [{name: cert}]}}
    - {name: d, port: 5432, protocol: SCTP}
