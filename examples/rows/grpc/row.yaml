# Clients that speak gRPC-Web or JSON reach gRPC backends.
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
apiVersion: gloo.solo.io/v1
kind: Upstream
metadata: {name: green, namespace: default}
spec:
  static: {hosts: [{addr: 127.0.0.1, port: 18082}]}
  useHttp2: true
---
apiVersion: gloo.solo.io/v1
kind: Upstream
metadata: {name: red, namespace: default}
spec:
  static: {hosts: [{addr: 127.0.0.1, port: 18083}]}
  useHttp2: true
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: app, namespace: default}
spec:
  parentRefs: [{name: row}]
  rules:
    - matches: [{path: {value: /a.Echo}}]
      backendRefs: [{group: gloo.solo.io, kind: Upstream, name: green}]
    - matches: [{path: {value: /say}}]
      backendRefs: [{group: gloo.solo.io, kind: Upstream, name: red}]
    - backendRefs: [{name: blue, port: 80}]
---
apiVersion: gateway.solo.io/v1
kind: HttpListenerOption
metadata: {name: web, namespace: default}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: row, sectionName: http}]
  options:
    grpcWeb: {}
---
# The descriptor has a.Echo/Say, with a field `text`, at GET /say.
apiVersion: gateway.solo.io/v1
kind: HttpListenerOption
metadata: {name: json, namespace: default}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: row, sectionName: other}]
  options:
    grpcJsonTranscoder:
      protoDescriptorBin: ClAKB2EucHJvdG8SAWEiEQoBTRIMCgR0ZXh0GAEgASgJMicKBEVjaG8SHwoDU2F5EgQuYS5NGgQuYS5NIgyC0+STAgYSBC9zYXliBnByb3RvMw==
      services: [a.Echo]
      autoMapping: true
      convertGrpcStatus: true
      ignoredQueryParameters: [key]
      ignoreUnknownQueryParameters: true
      printOptions: {addWhitespace: true, alwaysPrintPrimitiveFields: true, alwaysPrintEnumsAsInts: true, preserveProtoFieldNames: true}
---
apiVersion: gateway.solo.io/v1
kind: HttpListenerOption
metadata: {name: json-by-its-path, namespace: default}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: row, sectionName: third}]
  options:
    grpcJsonTranscoder:
      protoDescriptorBin: ClAKB2EucHJvdG8SAWEiEQoBTRIMCgR0ZXh0GAEgASgJMicKBEVjaG8SHwoDU2F5EgQuYS5NGgQuYS5NIgyC0+STAgYSBC9zYXliBnByb3RvMw==
      services: [a.Echo]
      matchIncomingRequestRoute: true
