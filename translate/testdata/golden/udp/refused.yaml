# show: endpoints
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: web, namespace: default}
spec:
  gatewayClassName: fleetgate
  listeners:
    - {name: a, port: 5300, protocol: UDP}
    - {name: twin, port: 5301, protocol: UDP}
    - {name: twin-too, port: 5301, protocol: UDP}
    - {name: named, port: 5302, protocol: UDP, hostname: a.example.com}
    - {name: tcp, port: 5300, protocol: TCP}
---
apiVersion: v1
kind: Service
metadata: {name: dns, namespace: default}
spec: {ports: [{name: tcp, port: 53}, {name: udp, port: 53, protocol: UDP}]}
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: {name: dns-1, namespace: default, labels: {kubernetes.io/service-name: dns}}
addressType: IPv4
endpoints: [{addresses: [10.0.0.1]}, {addresses: [10.0.0.2]}]
ports: [{name: tcp, port: 1053}, {name: udp, port: 5353, protocol: UDP}]
---
apiVersion: v1
kind: Service
metadata: {name: back, namespace: default}
spec: {ports: [{name: udp, port: 53, protocol: UDP}]}
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: {name: back-1, namespace: default, labels: {kubernetes.io/service-name: back}}
addressType: IPv4
endpoints: [{addresses: [127.0.0.1]}]
ports: [{name: udp, port: 5300, protocol: UDP}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: UDPRoute
metadata: {name: backends, namespace: default}
spec:
  parentRefs: [{name: web, sectionName: a}]
  rules:
    - backendRefs: [{name: one, port: 80}, {group: gloo.solo.io, kind: Upstream, name: u}, {name: dns, port: 53, namespace: apps}, {name: back, port: 53}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: UDPRoute
metadata: {name: to-tcp, namespace: default}
spec:
  parentRefs: [{name: web, sectionName: tcp}]
  rules:
    - backendRefs: [{name: dns, port: 53}]
