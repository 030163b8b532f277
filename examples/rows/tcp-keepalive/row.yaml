# Options of the listening socket hold for its connections.
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: row, namespace: default}
spec:
  gatewayClassName: fleetgate
  listeners:
    - {name: http, protocol: HTTP, port: 10080}
    - {name: other, protocol: HTTP, port: 10081}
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
metadata: {name: keepalive, namespace: default}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: row, sectionName: http}]
  options:
    socketOptions:
      - {description: SO_KEEPALIVE, level: 1, name: 9, intValue: 1, state: STATE_PREBIND}
      - {description: TCP_KEEPIDLE, level: 6, name: 4, intValue: 240, state: STATE_PREBIND}
      - {description: TCP_KEEPINTVL, level: 6, name: 5, intValue: "20", state: STATE_BOUND}
      - {description: TCP_KEEPCNT, level: 6, name: 6, bufValue: AgAAAA==, state: STATE_LISTENING}
    connectionBalanceConfig: {exactBalance: {}}
    tcpStats: true
