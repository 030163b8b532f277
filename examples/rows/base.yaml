# What all rows have in common.
apiVersion: gateway.networking.k8s.io/v1
kind: GatewayClass
metadata:
  name: fleetgate
spec:
  controllerName: fleetgate.dev/gateway
---
# Two Services. No cluster fills in their endpoints here, so the EndpointSlices are written by hand:
# blue is whatever answers on 127.0.0.1:18081, green on 127.0.0.1:18082.
apiVersion: v1
kind: Service
metadata:
  name: blue
  namespace: default
spec:
  ports:
    - name: http
      port: 80
      targetPort: 18081
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata:
  name: blue-1
  namespace: default
  labels:
    kubernetes.io/service-name: blue
addressType: IPv4
endpoints:
  - addresses: ["127.0.0.1"]
    conditions:
      ready: true
ports:
  - name: http
    port: 18081
    protocol: TCP
---
apiVersion: v1
kind: Service
metadata:
  name: green
  namespace: default
spec:
  ports:
    - name: http
      port: 80
      targetPort: 18082
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata:
  name: green-1
  namespace: default
  labels:
    kubernetes.io/service-name: green
addressType: IPv4
endpoints:
  - addresses: ["127.0.0.1"]
    conditions:
      ready: true
ports:
  - name: http
    port: 18082
    protocol: TCP
