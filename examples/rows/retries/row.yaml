# The policy of a RouteOption counts before that of the rule, and that before the one of the virtual host.
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: row, namespace: default}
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
    - matches: [{path: {value: /retry/own}}]
      filters:
        - {type: ExtensionRef, extensionRef: {group: gateway.solo.io, kind: RouteOption, name: own}}
      retry: {attempts: 1, codes: [409]}
      backendRefs: [{name: blue, port: 80}]
    - matches: [{path: {value: /retry/rule}}]
      retry: {attempts: 2, codes: [503]}
      backendRefs: [{name: blue, port: 80}]
    - backendRefs: [{name: blue, port: 80}]
---
apiVersion: gateway.solo.io/v1
kind: VirtualHostOption
metadata: {name: all, namespace: default}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: row}]
  options:
    retries: {retryOn: 5xx}
    includeRequestAttemptCount: true
    includeAttemptCountInResponse: true
---
apiVersion: gateway.solo.io/v1
kind: RouteOption
metadata: {name: own, namespace: default}
spec:
  options:
    retries:
      retryOn: connect-failure, retriable-status-codes
      retriableStatusCodes: [409]
      numRetries: 3
      perTryTimeout: 100s
      retryBackOff: {baseInterval: 1ms, maxInterval: 10ms}
      previousPriorities: {updateFrequency: 2}
