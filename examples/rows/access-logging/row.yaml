# Logs of requests and connections go to files, as text or JSON, or to a gRPC service, each through its filter.
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: row, namespace: default}
spec:
  gatewayClassName: fleetgate
  listeners:
    - {name: http, protocol: HTTP, port: 10080}
    - {name: other, protocol: HTTP, port: 10081}
    - {name: tcp, protocol: TCP, port: 10083}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: app, namespace: default}
spec:
  parentRefs: [{name: row}]
  rules:
    - backendRefs: [{name: blue, port: 80}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: TCPRoute
metadata: {name: bytes, namespace: default}
spec:
  parentRefs: [{name: row, sectionName: tcp}]
  rules: [{backendRefs: [{name: blue, port: 80}]}]
---
apiVersion: gloo.solo.io/v1
kind: Upstream
metadata: {name: collector, namespace: default}
spec:
  static: {hosts: [{addr: 127.0.0.1, port: 18082}]}
  useHttp2: true
---
apiVersion: gateway.solo.io/v1
kind: ListenerOption
metadata: {name: requests, namespace: default}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: row, sectionName: http}]
  options:
    accessLoggingService:
      accessLog:
        - fileSink: {path: /dev/stdout}
        - fileSink:
            path: /tmp/fleetgate-requests.log
            jsonFormat: {path: "%REQ_WITHOUT_QUERY(:PATH)%", answer: {code: "%RESPONSE_CODE%"}}
        - fileSink: {path: /tmp/fleetgate-errors.log, stringFormat: "%RESPONSE_CODE% %REQ(:PATH)%\n"}
          filter:
            andFilter:
              filters:
                - notHealthCheckFilter: {}
                - runtimeFilter: {runtimeKey: sampled, percentSampled: {numerator: 100}, useIndependentRandomness: true}
                - orFilter:
                    filters:
                      - statusCodeFilter: {comparison: {op: GE, value: {defaultValue: 400, runtimeKey: status}}}
                      - durationFilter: {comparison: {op: GE, value: {defaultValue: 600000}}}
                      - headerFilter: {header: {name: x-debug, prefixMatch: "on"}}
                      - responseFlagFilter: {flags: [UT, NR, DR]}
                      - grpcStatusFilter: {statuses: [DATA_LOSS]}
        - fileSink: {path: /tmp/fleetgate-traced.log}
          filter: {traceableFilter: {}}
        - grpcService:
            staticClusterName: collector_default
            logName: requests
            additionalRequestHeadersToLog: [x-debug]
            additionalResponseHeadersToLog: [date]
            additionalResponseTrailersToLog: [grpc-status]
---
apiVersion: gateway.solo.io/v1
kind: ListenerOption
metadata: {name: connections, namespace: default}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: row, sectionName: tcp}]
  options:
    accessLoggingService:
      accessLog:
        - fileSink: {path: /tmp/fleetgate-tcp.log, stringFormat: "to %UPSTREAM_HOST%\n"}
    listenerAccessLoggingService:
      accessLog:
        - fileSink: {path: /tmp/fleetgate-listener.log, stringFormat: "at %DOWNSTREAM_LOCAL_PORT%\n"}
        - grpcService: {staticClusterName: collector_default, logName: connections}
