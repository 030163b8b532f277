# show: listeners, http_filters
# Each wrong option is told and left out: only the first log and gRPC-Web are in force.
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: row, namespace: default}
spec:
  gatewayClassName: fleetgate
  listeners:
    - {name: http, protocol: HTTP, port: 10080}
---
apiVersion: gateway.solo.io/v1
kind: ListenerOption
metadata: {name: values, namespace: default}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: row}]
  options:
    perConnectionBufferLimitBytes: 1Mi
    proxyProtocol: {rules: [{tlvType: 256, onTlvPresent: {key: a}}]}
    socketOptions: [{level: 1, name: 9}]
    accessLoggingService:
      accessLog:
        - fileSink: {path: /dev/stdout, stringFormat: "100%% %START_TIME(%s)% %REQ(a?b):10%"}
        - {}
        - fileSink: {path: "", stringFormat: "%REQ(a", jsonFormat: {a: {b: "%"}}}
        - grpcService: {logName: a, staticClusterName: nobody}
        - grpcService: {logName: a, staticClusterName: missing_default}
        - {fileSink: {path: /a}, filter: {orFilter: {filters: [{responseFlagFilter: {flags: [XX]}}]}}}
        - {fileSink: {path: /a}, filter: {runtimeFilter: {}, headerFilter: {header: {name: ""}}}}
---
apiVersion: gateway.solo.io/v1
kind: HttpListenerOption
metadata: {name: values, namespace: default}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: row}]
  options:
    grpcWeb: {}
    healthCheck: {path: ""}
    buffer: {}
    gzip: {windowBits: 16}
    connectionLimit: {maxActiveConnections: 0}
    networkLocalRatelimit: {maxTokens: 1, fillInterval: 1ms}
    httpLocalRatelimit: {defaultLimit: {maxTokens: 1, tokensPerFill: 0}}
    grpcJsonTranscoder: {protoDescriptorConfigMap: {key: a}}
    dynamicForwardProxy: {}
    httpConnectionManagerSettings:
      serverName: "a\nb"
      properCaseHeaderKeyFormat: true
      preserveCaseHeaderKeyFormat: true
      internalAddressConfig: {cidrRanges: [{addressPrefix: 10.0.0.0, prefixLen: 33}]}
      earlyHeaderManipulation: {headersToAdd: [{header: {key: x-fleetgate-table, value: a}}]}
      tracing: {openCensusConfig: {}}
