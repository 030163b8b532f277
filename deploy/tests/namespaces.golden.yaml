---
# Source: fleetgate/templates/networkpolicy.yaml
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: rel-fleetgate
  namespace: infra
  labels:
    helm.sh/chart: fleetgate-0.1.0
    app.kubernetes.io/name: fleetgate
    app.kubernetes.io/instance: rel
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/part-of: fleetgate
    app.kubernetes.io/component: control-plane
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: fleetgate
      app.kubernetes.io/instance: rel
  policyTypes: [Ingress]
  ingress:
  # xDS, for the proxies that fleetgate deploys.
  - ports:
    - port: xds
      protocol: TCP
    from:
    - podSelector:
        matchLabels:
          app.kubernetes.io/managed-by: fleetgate
        matchExpressions:
        - key: gateway.networking.k8s.io/gateway-name
          operator: Exists
      namespaceSelector:
        matchExpressions:
        - key: kubernetes.io/metadata.name
          operator: In
          values:
            - team-a
            - team-b
    - ipBlock:
        cidr: 192.0.2.0/24
  # What hangs on which replica, for the others of this release.
  - ports:
    - port: replicas
      protocol: TCP
    from:
    - podSelector:
        matchLabels:
          app.kubernetes.io/name: fleetgate
          app.kubernetes.io/instance: rel
  # Health and metrics, for the kubelet and Prometheus. All else, such as the admin endpoint, is for the pod alone.
  - ports:
    - port: health
      protocol: TCP
    from:
    - namespaceSelector:
        matchLabels:
          kubernetes.io/metadata.name: monitoring

---
# Source: fleetgate/templates/poddisruptionbudget.yaml
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: rel-fleetgate
  namespace: infra
  labels:
    helm.sh/chart: fleetgate-0.1.0
    app.kubernetes.io/name: fleetgate
    app.kubernetes.io/instance: rel
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/part-of: fleetgate
    app.kubernetes.io/component: control-plane
spec:
  minAvailable: 0
  selector:
    matchLabels:
      app.kubernetes.io/name: fleetgate
      app.kubernetes.io/instance: rel

---
# Source: fleetgate/templates/serviceaccount.yaml
apiVersion: v1
kind: ServiceAccount
metadata:
  name: rel-fleetgate
  namespace: infra
  labels:
    app.kubernetes.io/component: control-plane
    app.kubernetes.io/instance: rel
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: fleetgate
    app.kubernetes.io/part-of: fleetgate
    app.kubernetes.io/version: 0.1.0
    helm.sh/chart: fleetgate-0.1.0

---
# Source: fleetgate/templates/clusterrole.yaml
# `fleetgate check` asks for each of these; a test compares the two.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: rel-fleetgate-infra
  labels:
    helm.sh/chart: fleetgate-0.1.0
    app.kubernetes.io/name: fleetgate
    app.kubernetes.io/instance: rel
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/part-of: fleetgate
    app.kubernetes.io/component: control-plane
rules:
# What is read, and has no namespace.
- apiGroups: [""]
  resources: [namespaces]
  resourceNames:
    - team-a
    - team-b
  verbs: [list, watch]
- apiGroups: [certificates.k8s.io]
  resources: [clustertrustbundles]
  verbs: [list, watch]
# Which channel of the Gateway API is installed.
- apiGroups: [apiextensions.k8s.io]
  resources: [customresourcedefinitions]
  resourceNames: [gateways.gateway.networking.k8s.io]
  verbs: [list, watch]
- apiGroups: [gateway.networking.k8s.io]
  resources: [gatewayclasses]
  verbs: [list, watch]
- apiGroups: [gateway.networking.k8s.io]
  resources: [gatewayclasses/status]
  verbs: [patch]
# Classes that Gateways refer to get a finalizer.
- apiGroups: [gateway.networking.k8s.io]
  resources: [gatewayclasses]
  verbs: [patch]
# Whether another installation has the same controllerName.
- apiGroups: [coordination.k8s.io]
  resources: [leases]
  resourceNames: [fleetgate]
  verbs: [list]

---
# Source: fleetgate/templates/clusterrole.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: rel-fleetgate-infra
  labels:
    helm.sh/chart: fleetgate-0.1.0
    app.kubernetes.io/name: fleetgate
    app.kubernetes.io/instance: rel
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/part-of: fleetgate
    app.kubernetes.io/component: control-plane
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: rel-fleetgate-infra
subjects:
- kind: ServiceAccount
  name: rel-fleetgate
  namespace: infra

---
# Source: fleetgate/templates/role.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: rel-fleetgate
  namespace: infra
  labels:
    helm.sh/chart: fleetgate-0.1.0
    app.kubernetes.io/name: fleetgate
    app.kubernetes.io/instance: rel
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/part-of: fleetgate
    app.kubernetes.io/component: control-plane
rules:
# The authority: Secret fleetgate-xds-ca, made if it is missing. A name cannot be asked for where something is created.
- apiGroups: [""]
  resources: [secrets]
  resourceNames: [fleetgate-xds-ca]
  verbs: [get, list, watch]
- apiGroups: [""]
  resources: [secrets]
  verbs: [create]
# That a replica leads.
- apiGroups: [events.k8s.io]
  resources: [events]
  verbs: [create]
# Leases go with the Deployment and the pods; that of a pod which is gone is not waited for.
- apiGroups: [""]
  resources: [pods]
  verbs: [get]
- apiGroups: [apps]
  resources: [deployments]
  verbs: [get]
# Which of several replicas writes statuses and deploys proxies, and what the others tell it.
- apiGroups: [coordination.k8s.io]
  resources: [leases]
  verbs: [get, list, watch, create, update, patch, delete]

---
# Source: fleetgate/templates/watchedroles.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: rel-fleetgate-watched
  namespace: team-a
  labels:
    helm.sh/chart: fleetgate-0.1.0
    app.kubernetes.io/name: fleetgate
    app.kubernetes.io/instance: rel
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/part-of: fleetgate
    app.kubernetes.io/component: control-plane
rules:
# What is read.
- apiGroups: [discovery.k8s.io]
  resources: [endpointslices]
  verbs: [list, watch]
- apiGroups: [gateway.networking.k8s.io]
  resources: [gateways, httproutes, grpcroutes, tlsroutes, tcproutes, udproutes, listenersets, referencegrants, backendtlspolicies]
  verbs: [list, watch]
- apiGroups: [gateway.gloo.solo.io]
  resources: [gatewayparameters, directresponses]
  verbs: [list, watch]
- apiGroups: [gloo.solo.io]
  resources: [upstreams, upstreamgroups, settings]
  verbs: [list, watch]
- apiGroups: [gateway.solo.io]
  resources: [routeoptions, virtualhostoptions, listeneroptions, httplisteneroptions]
  verbs: [list, watch]
# Whose status is written.
- apiGroups: [gateway.networking.k8s.io]
  resources: [gateways/status, httproutes/status, grpcroutes/status, tlsroutes/status, tcproutes/status, udproutes/status, listenersets/status, backendtlspolicies/status]
  verbs: [patch]
- apiGroups: [gateway.solo.io]
  resources: [routeoptions/status, virtualhostoptions/status, listeneroptions/status, httplisteneroptions/status]
  verbs: [patch]
- apiGroups: [gloo.solo.io]
  resources: [upstreams/status, upstreamgroups/status, settings/status]
  verbs: [patch]
# What is told of them.
- apiGroups: [events.k8s.io]
  resources: [events]
  verbs: [create, patch]
# What is read, and deployed for Gateways in their namespaces.
- apiGroups: [""]
  resources: [configmaps, secrets, serviceaccounts, services]
  verbs: [get, list, watch, create, patch, delete]
- apiGroups: [apps]
  resources: [deployments]
  verbs: [get, list, watch, create, patch, delete]
- apiGroups: [autoscaling]
  resources: [horizontalpodautoscalers]
  verbs: [get, list, watch, create, patch, delete]
- apiGroups: [policy]
  resources: [poddisruptionbudgets]
  verbs: [get, list, watch, create, patch, delete]

---
# Source: fleetgate/templates/watchedroles.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: rel-fleetgate-watched
  namespace: team-b
  labels:
    helm.sh/chart: fleetgate-0.1.0
    app.kubernetes.io/name: fleetgate
    app.kubernetes.io/instance: rel
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/part-of: fleetgate
    app.kubernetes.io/component: control-plane
rules:
# What is read.
- apiGroups: [discovery.k8s.io]
  resources: [endpointslices]
  verbs: [list, watch]
- apiGroups: [gateway.networking.k8s.io]
  resources: [gateways, httproutes, grpcroutes, tlsroutes, tcproutes, udproutes, listenersets, referencegrants, backendtlspolicies]
  verbs: [list, watch]
- apiGroups: [gateway.gloo.solo.io]
  resources: [gatewayparameters, directresponses]
  verbs: [list, watch]
- apiGroups: [gloo.solo.io]
  resources: [upstreams, upstreamgroups, settings]
  verbs: [list, watch]
- apiGroups: [gateway.solo.io]
  resources: [routeoptions, virtualhostoptions, listeneroptions, httplisteneroptions]
  verbs: [list, watch]
# Whose status is written.
- apiGroups: [gateway.networking.k8s.io]
  resources: [gateways/status, httproutes/status, grpcroutes/status, tlsroutes/status, tcproutes/status, udproutes/status, listenersets/status, backendtlspolicies/status]
  verbs: [patch]
- apiGroups: [gateway.solo.io]
  resources: [routeoptions/status, virtualhostoptions/status, listeneroptions/status, httplisteneroptions/status]
  verbs: [patch]
- apiGroups: [gloo.solo.io]
  resources: [upstreams/status, upstreamgroups/status, settings/status]
  verbs: [patch]
# What is told of them.
- apiGroups: [events.k8s.io]
  resources: [events]
  verbs: [create, patch]
# What is read, and deployed for Gateways in their namespaces.
- apiGroups: [""]
  resources: [configmaps, secrets, serviceaccounts, services]
  verbs: [get, list, watch, create, patch, delete]
- apiGroups: [apps]
  resources: [deployments]
  verbs: [get, list, watch, create, patch, delete]
- apiGroups: [autoscaling]
  resources: [horizontalpodautoscalers]
  verbs: [get, list, watch, create, patch, delete]
- apiGroups: [policy]
  resources: [poddisruptionbudgets]
  verbs: [get, list, watch, create, patch, delete]

---
# Source: fleetgate/templates/role.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: rel-fleetgate
  namespace: infra
  labels:
    helm.sh/chart: fleetgate-0.1.0
    app.kubernetes.io/name: fleetgate
    app.kubernetes.io/instance: rel
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/part-of: fleetgate
    app.kubernetes.io/component: control-plane
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: rel-fleetgate
subjects:
- kind: ServiceAccount
  name: rel-fleetgate
  namespace: infra

---
# Source: fleetgate/templates/watchedroles.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: rel-fleetgate-watched
  namespace: team-a
  labels:
    helm.sh/chart: fleetgate-0.1.0
    app.kubernetes.io/name: fleetgate
    app.kubernetes.io/instance: rel
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/part-of: fleetgate
    app.kubernetes.io/component: control-plane
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: rel-fleetgate-watched
subjects:
- kind: ServiceAccount
  name: rel-fleetgate
  namespace: infra

---
# Source: fleetgate/templates/watchedroles.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: rel-fleetgate-watched
  namespace: team-b
  labels:
    helm.sh/chart: fleetgate-0.1.0
    app.kubernetes.io/name: fleetgate
    app.kubernetes.io/instance: rel
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/part-of: fleetgate
    app.kubernetes.io/component: control-plane
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: rel-fleetgate-watched
subjects:
- kind: ServiceAccount
  name: rel-fleetgate
  namespace: infra

---
# Source: fleetgate/templates/service.yaml
apiVersion: v1
kind: Service
metadata:
  name: rel-fleetgate
  namespace: infra
  labels:
    app.kubernetes.io/component: control-plane
    app.kubernetes.io/instance: rel
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: fleetgate
    app.kubernetes.io/part-of: fleetgate
    app.kubernetes.io/version: 0.1.0
    helm.sh/chart: fleetgate-0.1.0
spec:
  type: ClusterIP
  selector:
    app.kubernetes.io/name: fleetgate
    app.kubernetes.io/instance: rel
  ports:
  - name: grpc-xds
    port: 18000
    targetPort: xds
  - name: http-metrics
    port: 8081
    targetPort: health

---
# Source: fleetgate/templates/deployment.yaml
apiVersion: apps/v1
kind: Deployment
metadata:
  name: rel-fleetgate
  namespace: infra
  labels:
    helm.sh/chart: fleetgate-0.1.0
    app.kubernetes.io/name: fleetgate
    app.kubernetes.io/instance: rel
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/part-of: fleetgate
    app.kubernetes.io/component: control-plane
spec:
  replicas: 1
  revisionHistoryLimit: 10
  selector:
    matchLabels:
      app.kubernetes.io/name: fleetgate
      app.kubernetes.io/instance: rel
  template:
    metadata:
      labels:
        app.kubernetes.io/component: control-plane
        app.kubernetes.io/instance: rel
        app.kubernetes.io/managed-by: Helm
        app.kubernetes.io/name: fleetgate
        app.kubernetes.io/part-of: fleetgate
        app.kubernetes.io/version: 0.1.0
        helm.sh/chart: fleetgate-0.1.0
    spec:
      serviceAccountName: rel-fleetgate
      # Variables of Services would look like fleetgate's own.
      enableServiceLinks: false
      terminationGracePeriodSeconds: 30
      securityContext:
        fsGroup: 10101
        fsGroupChangePolicy: OnRootMismatch
        runAsGroup: 10101
        runAsNonRoot: true
        runAsUser: 10101
        seccompProfile:
          type: RuntimeDefault
      containers:
      - name: fleetgate
        image: "fleetgate/fleetgate:0.1.0"
        imagePullPolicy: IfNotPresent
        args:
        - standalone
        - --kubernetes
        env:
        - name: FLEETGATE_NAMESPACE
          valueFrom:
            fieldRef:
              fieldPath: metadata.namespace
        - name: FLEETGATE_POD
          valueFrom:
            fieldRef:
              fieldPath: metadata.name
        - name: FLEETGATE_INSTALLATION
          value: rel-fleetgate
        - name: FLEETGATE_CONTROLLER_NAME
          value: fleetgate.dev/gateway
        - name: FLEETGATE_XDS_LISTEN
          value: "0.0.0.0:18000"
        - name: FLEETGATE_XDS_SERVICE
          value: "rel-fleetgate.infra.svc:18000"
        - name: FLEETGATE_HEALTH
          value: "0.0.0.0:8081"
        - name: FLEETGATE_REPLICA_LISTEN
          value: "0.0.0.0:18005"
        - name: FLEETGATE_STATE_DIR
          value: /var/lib/fleetgate/state
        - name: FLEETGATE_HISTORY
          value: "10"
        - name: FLEETGATE_WATCH_NAMESPACES
          value: "team-a,team-b"
        - name: FLEETGATE_LOG
          value: info
        - name: FLEETGATE_PROXY_IMAGE
          value: "fleetgate/envoy:0.1.0"
        ports:
        - name: xds
          containerPort: 18000
        - name: health
          containerPort: 8081
        - name: replicas
          containerPort: 18005
        readinessProbe:
          httpGet:
            path: /readyz
            port: health
          failureThreshold: 15
          periodSeconds: 1
        livenessProbe:
          httpGet:
            path: /livez
            port: health
          failureThreshold: 3
          periodSeconds: 10
        resources:
          limits:
            memory: 512Mi
          requests:
            cpu: 100m
            memory: 128Mi
        securityContext:
          allowPrivilegeEscalation: false
          capabilities:
            drop:
            - ALL
          readOnlyRootFilesystem: true
        volumeMounts:
        - name: state
          mountPath: /var/lib/fleetgate
      volumes:
      - name: state
        emptyDir:
          sizeLimit: 1Gi

---
# Source: fleetgate/templates/gatewayclass.yaml
apiVersion: gateway.networking.k8s.io/v1
kind: GatewayClass
metadata:
  name: fleetgate
  labels:
    app.kubernetes.io/component: control-plane
    app.kubernetes.io/instance: rel
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: fleetgate
    app.kubernetes.io/part-of: fleetgate
    app.kubernetes.io/version: 0.1.0
    helm.sh/chart: fleetgate-0.1.0
  annotations:
    # Gateways serve on while fleetgate is away.
    helm.sh/resource-policy: keep
spec:
  controllerName: fleetgate.dev/gateway
  description: "Envoys managed by fleetgate"
