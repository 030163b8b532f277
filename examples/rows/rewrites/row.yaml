# Path and host are replaced by a text, an expression, a header or the name of the backend; URLRewrite counts first.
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
    - matches: [{path: {value: /prefix}}]
      filters:
        - {type: ExtensionRef, extensionRef: {group: gateway.solo.io, kind: RouteOption, name: prefix}}
      backendRefs: [{name: blue, port: 80}]
    - matches: [{path: {value: /regex}}]
      filters:
        - {type: ExtensionRef, extensionRef: {group: gateway.solo.io, kind: RouteOption, name: regex}}
      backendRefs: [{name: blue, port: 80}]
    - matches: [{path: {value: /header}}]
      filters:
        - {type: ExtensionRef, extensionRef: {group: gateway.solo.io, kind: RouteOption, name: header}}
      backendRefs: [{name: blue, port: 80}]
    - matches: [{path: {value: /auto}}]
      filters:
        - {type: ExtensionRef, extensionRef: {group: gateway.solo.io, kind: RouteOption, name: auto}}
      backendRefs: [{group: gloo.solo.io, kind: Upstream, name: named}]
    - matches: [{path: {value: /filter}}]
      filters:
        - {type: ExtensionRef, extensionRef: {group: gateway.solo.io, kind: RouteOption, name: prefix}}
        - {type: URLRewrite, urlRewrite: {hostname: filter.example}}
      backendRefs: [{name: blue, port: 80}]
    - backendRefs: [{name: blue, port: 80}]
---
apiVersion: gloo.solo.io/v1
kind: Upstream
metadata: {name: named, namespace: default}
spec:
  static: {hosts: [{addr: localhost, port: 18081}]}
---
apiVersion: gateway.solo.io/v1
kind: RouteOption
metadata: {name: prefix, namespace: default}
spec:
  options:
    prefixRewrite: /new
    hostRewrite: new.example:8080
    appendXForwardedHost: true
---
apiVersion: gateway.solo.io/v1
kind: RouteOption
metadata: {name: regex, namespace: default}
spec:
  options:
    regexRewrite: {pattern: {regex: "^/regex/[a-z]+/(.*)"}, substitution: '/\1'}
    hostRewritePathRegex: {pattern: {regex: "^/regex/([a-z]+)/.*"}, substitution: '\1.example'}
---
apiVersion: gateway.solo.io/v1
kind: RouteOption
metadata: {name: header, namespace: default}
spec:
  options:
    hostRewriteHeader: x-host
---
apiVersion: gateway.solo.io/v1
kind: RouteOption
metadata: {name: auto, namespace: default}
spec:
  options:
    autoHostRewrite: true
