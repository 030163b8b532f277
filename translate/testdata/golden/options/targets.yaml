# show: http_filters
# None of these has effect, and each says why; but the one for another controller's Gateway is not ours.
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: row, namespace: default}
spec:
  gatewayClassName: fleetgate
  listeners:
    - {name: http, protocol: HTTP, port: 10080}
    - {name: tcp, protocol: TCP, port: 10083}
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: theirs, namespace: default}
spec:
  gatewayClassName: other
  listeners:
    - {name: http, protocol: HTTP, port: 10080}
---
apiVersion: gateway.solo.io/v1
kind: HttpListenerOption
metadata: {name: tcp, namespace: default}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: row, sectionName: tcp}]
  options:
    gzip: {}
---
apiVersion: gateway.solo.io/v1
kind: HttpListenerOption
metadata: {name: section, namespace: default}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: row, sectionName: missing}]
  options:
    gzip: {}
---
apiVersion: gateway.solo.io/v1
kind: HttpListenerOption
metadata: {name: missing, namespace: default}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: missing}]
  options:
    gzip: {}
---
apiVersion: gateway.solo.io/v1
kind: HttpListenerOption
metadata: {name: elsewhere, namespace: default}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: row, namespace: other}]
  options:
    gzip: {}
---
apiVersion: gateway.solo.io/v1
kind: HttpListenerOption
metadata: {name: route, namespace: default}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: app}]
  options:
    gzip: {}
---
apiVersion: gateway.solo.io/v1
kind: HttpListenerOption
metadata: {name: singular, namespace: default}
spec:
  targetRef: [{group: gateway.networking.k8s.io, kind: Gateway, name: row}]
  options:
    gzip: {}
---
apiVersion: gateway.solo.io/v1
kind: HttpListenerOption
metadata: {name: theirs, namespace: default}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: Gateway, name: theirs}]
  options:
    gzip: {}
