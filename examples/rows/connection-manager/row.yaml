# Settings of the connection manager and the router; WebSockets are turned off for a port or a route.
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
    - matches: [{path: {value: /plain}}]
      filters:
        - {type: ExtensionRef, extensionRef: {group: gateway.solo.io, kind: RouteOption, name: plain}}
      backendRefs: [{name: blue, port: 80}]
    - matches: [{path: {value: /sticky}}]
      filters:
        - {type: ExtensionRef, extensionRef: {group: gateway.solo.io, kind: RouteOption, name: sticky}}
      backendRefs: [{name: blue, port: 80}]
    - backendRefs: [{name: blue, port: 80}]
---
apiVersion: gateway.solo.io/v1
kind: RouteOption
metadata: {name: plain, namespace: default}
spec:
  options:
    upgrades: [{websocket: {enabled: false}}]
---
# It counts for Upstreams with ringHash or maglev.
apiVersion: gateway.solo.io/v1
kind: RouteOption
metadata: {name: sticky, namespace: default}
spec:
  options:
    lbHash:
      hashPolicies: [{header: x-user, terminal: true}, {cookie: {name: host, ttl: 60s, path: /}}, {sourceIp: true}]
---
apiVersion: gateway.solo.io/v1
kind: HttpListenerOption
metadata: {name: settings, namespace: default}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: row, sectionName: other}]
  options:
    router: {suppressEnvoyHeaders: true, dynamicStats: false}
    headerValidationSettings: {disableHttp1MethodValidation: {}}
    httpConnectionManagerSettings:
      serverName: gate
      via: 1.1 gate
      useRemoteAddress: true
      skipXffAppend: true
      appendXForwardedPort: true
      internalAddressConfig: {unixSockets: true, cidrRanges: [{addressPrefix: 10.0.0.0, prefixLen: 8}]}
      generateRequestId: true
      preserveExternalRequestId: true
      uuidRequestIdConfig: {packTraceReason: false, useRequestIdForTraceSampling: false}
      forwardClientCertDetails: ALWAYS_FORWARD_ONLY
      setCurrentClientCertDetails: {subject: true, cert: true, chain: true, dns: true, uri: true}
      stripAnyHostPort: true
      normalizePath: false
      headersWithUnderscoresAction: REJECT_CLIENT_REQUEST
      maxRequestHeadersKb: 8
      maxHeadersCount: 50
      maxRequestsPerConnection: 1
      codecType: HTTP1
      acceptHttp10: false
      defaultHostForHttp10: old.example.com
      proxy100Continue: true
      allowChunkedLength: true
      enableTrailers: true
      preserveCaseHeaderKeyFormat: true
      upgrades: [{websocket: {enabled: false}}]
      http2ProtocolOptions:
        maxConcurrentStreams: 100
        initialStreamWindowSize: 65536
        initialConnectionWindowSize: 1048576
        overrideStreamErrorOnInvalidHttpMessage: true
