# Connections begin with a header of version 1 or 2, always or if they like.
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: row, namespace: default}
spec:
  gatewayClassName: fleetgate
  listeners:
    - {name: http, protocol: HTTP, port: 10080}
    - {name: other, protocol: HTTP, port: 10081}
    - {name: third, protocol: HTTP, port: 10082}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: app, namespace: default}
spec:
  parentRefs: [{name: row}]
  rules:
    - backendRefs: [{name: blue, port: 80}]
---
apiVersion: gateway.solo.io/v1
kind: ListenerOption
metadata: {name: always, namespace: default}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: row, sectionName: http}]
  options:
    proxyProtocol:
      rules: [{tlvType: 234, onTlvPresent: {metadataNamespace: lb, key: endpoint}}]
    listenerAccessLoggingService:
      accessLog:
        - fileSink: {path: /tmp/fleetgate-proxy.log, stringFormat: "%DOWNSTREAM_REMOTE_ADDRESS% %DYNAMIC_METADATA(lb:endpoint)%\n"}
---
apiVersion: gateway.solo.io/v1
kind: ListenerOption
metadata: {name: mixed, namespace: default}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: row, sectionName: other}]
  options:
    proxyProtocol: {allowRequestsWithoutProxyProtocol: true}
