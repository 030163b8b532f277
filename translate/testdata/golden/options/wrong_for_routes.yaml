# show: virtual_hosts, http_filters
# Each wrong option is told and left out: only the timeout and the count of attempts are in force.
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
    - backendRefs: [{name: one, port: 80}]
---
apiVersion: gateway.solo.io/v1
kind: RouteOption
metadata: {name: types, namespace: default}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: app}]
  options:
    timeout: 5s
    idleTimeout: "5"
    maxStreamDuration: 5s
    faults: {abort: {percentage: 100, httpStatus: 600}}
    shadowing: {upstream: {name: u}, percentage: 100.5}
    ratelimit: {localRatelimit: {maxTokens: 0}}
    csrf: {filterEnabled: {defaultValue: {denominator: THOUSAND}}}
    retries: {retriableStatusCodes: [503, -1]}
    autoHostRewrite: "yes"
    upgrades: [{connect: {enabled: true}}]
    headerManipulation: {requestHeadersToAdd: [{headerSecretRef: {name: s}}]}
    jwt: {}
---
apiVersion: gateway.solo.io/v1
kind: RouteOption
metadata: {name: values, namespace: default}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: app}]
  options:
    faults: {delay: {percentage: 1, fixedDelay: 0s}}
    ratelimit: {localRatelimit: {maxTokens: 1, fillInterval: 10ms}}
    csrf: {additionalOrigins: [{}, {prefix: ""}, {safeRegex: {regex: "(?=a)"}}]}
    retries: {retryOn: "5xx,always"}
    bufferPerRoute: {disabled: false}
    hostRewrite: a.example
    hostRewriteHeader: x-host
    regexRewrite: {pattern: {regex: a}, substitution: "a\r\n"}
    lbHash: {hashPolicies: [{header: a b}, {cookie: {}, sourceIp: true}]}
    cors: {allowOrigin: ["*"], maxAge: "1\n"}
    tracing: {routeDescriptor: "a\n"}
    shadowing: {upstream: {name: u, namespace: other}}
---
apiVersion: gateway.solo.io/v1
kind: VirtualHostOption
metadata: {name: values, namespace: default}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: row}]
  options:
    includeRequestAttemptCount: true
    timeout: 5s
    cors: {disableForRoute: true}
    headerManipulation: {responseHeadersToAdd: [{header: {key: a, value: 100%}}], requestHeadersToRemove: [":path"]}
    stats: {virtualClusters: [{name: "", pattern: "("}]}
