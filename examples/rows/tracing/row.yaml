# Spans go to Zipkin, OpenTelemetry or Datadog; routes name and sample theirs; virtual clusters count requests.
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
    - matches: [{path: {value: /named}}]
      filters:
        - {type: ExtensionRef, extensionRef: {group: gateway.solo.io, kind: RouteOption, name: named}}
      backendRefs: [{name: blue, port: 80}]
    - matches: [{path: {value: /quiet}}]
      filters:
        - {type: ExtensionRef, extensionRef: {group: gateway.solo.io, kind: RouteOption, name: quiet}}
      backendRefs: [{name: blue, port: 80}]
    - backendRefs: [{name: blue, port: 80}]
---
apiVersion: gloo.solo.io/v1
kind: Upstream
metadata: {name: collector, namespace: default}
spec:
  static: {hosts: [{addr: 127.0.0.1, port: 18082}]}
---
apiVersion: gloo.solo.io/v1
kind: Upstream
metadata: {name: otlp, namespace: default}
spec:
  static: {hosts: [{addr: 127.0.0.1, port: 18083}]}
  useHttp2: true
---
apiVersion: gateway.solo.io/v1
kind: HttpListenerOption
metadata: {name: zipkin, namespace: default}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: row, sectionName: http}]
  options:
    httpConnectionManagerSettings:
      tracing:
        zipkinConfig:
          collectorUpstreamRef: {name: collector, namespace: default}
          collectorEndpoint: /api/v2/spans
          collectorEndpointVersion: HTTP_JSON
          traceId128bit: true
          sharedSpanContext: false
        verbose: true
        tracePercentages: {clientSamplePercentage: 100, randomSamplePercentage: 100, overallSamplePercentage: 100}
        requestHeadersForTags: [x-user]
        literalsForTags: [{tag: team, value: shop}]
        environmentVariablesForTags: [{tag: zone, name: ZONE_OF_PROXY, defaultValue: nowhere}]
---
apiVersion: gateway.solo.io/v1
kind: HttpListenerOption
metadata: {name: otlp, namespace: default}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: row, sectionName: other}]
  options:
    httpConnectionManagerSettings:
      tracing:
        openTelemetryConfig: {clusterName: otlp_default}
---
apiVersion: gateway.solo.io/v1
kind: HttpListenerOption
metadata: {name: datadog, namespace: default}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: row, sectionName: third}]
  options:
    httpConnectionManagerSettings:
      tracing:
        datadogConfig: {clusterName: "kube-svc:default-green-80_default", serviceName: gate, remoteConfig: {disabled: true}}
---
apiVersion: gateway.solo.io/v1
kind: RouteOption
metadata: {name: named, namespace: default}
spec:
  options:
    tracing: {routeDescriptor: checkout, propagate: false}
---
apiVersion: gateway.solo.io/v1
kind: RouteOption
metadata: {name: quiet, namespace: default}
spec:
  options:
    tracing: {tracePercentages: {overallSamplePercentage: 0}}
---
apiVersion: gateway.solo.io/v1
kind: VirtualHostOption
metadata: {name: counted, namespace: default}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: row, sectionName: http}]
  options:
    stats: {virtualClusters: [{name: named, pattern: /named.*, method: GET}]}
