---
# Source: fleetgate/templates/poddisruptionbudget.yaml
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: edge
  namespace: infra
  labels:
    helm.sh/chart: fleetgate-0.1.0
    app.kubernetes.io/name: fleetgate
    app.kubernetes.io/instance: rel
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/part-of: fleetgate
    app.kubernetes.io/component: control-plane
    team: edge
spec:
  maxUnavailable: 50%
  selector:
    matchLabels:
      app.kubernetes.io/name: fleetgate
      app.kubernetes.io/instance: rel

---
# Source: fleetgate/templates/serviceaccount.yaml
apiVersion: v1
kind: ServiceAccount
metadata:
  name: edge
  namespace: infra
  labels:
    app.kubernetes.io/component: control-plane
    app.kubernetes.io/instance: rel
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: fleetgate
    app.kubernetes.io/part-of: fleetgate
    app.kubernetes.io/version: 0.1.0
    helm.sh/chart: fleetgate-0.1.0
    team: edge
  annotations:
    example.com/role: edge

---
# Source: fleetgate/templates/clusterrole.yaml
# `fleetgate check` asks for each of these; a test compares the two.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: edge-infra
  labels:
    helm.sh/chart: fleetgate-0.1.0
    app.kubernetes.io/name: fleetgate
    app.kubernetes.io/instance: rel
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/part-of: fleetgate
    app.kubernetes.io/component: control-plane
    team: edge
rules:
# What is read, and has no namespace.
- apiGroups: [""]
  resources: [namespaces]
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
# Source: fleetgate/templates/clusterrole.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: edge-infra
  labels:
    helm.sh/chart: fleetgate-0.1.0
    app.kubernetes.io/name: fleetgate
    app.kubernetes.io/instance: rel
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/part-of: fleetgate
    app.kubernetes.io/component: control-plane
    team: edge
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: edge-infra
subjects:
- kind: ServiceAccount
  name: edge
  namespace: infra

---
# Source: fleetgate/templates/role.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: edge
  namespace: infra
  labels:
    helm.sh/chart: fleetgate-0.1.0
    app.kubernetes.io/name: fleetgate
    app.kubernetes.io/instance: rel
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/part-of: fleetgate
    app.kubernetes.io/component: control-plane
    team: edge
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
# Source: fleetgate/templates/role.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: edge
  namespace: infra
  labels:
    helm.sh/chart: fleetgate-0.1.0
    app.kubernetes.io/name: fleetgate
    app.kubernetes.io/instance: rel
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/part-of: fleetgate
    app.kubernetes.io/component: control-plane
    team: edge
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: edge
subjects:
- kind: ServiceAccount
  name: edge
  namespace: infra

---
# Source: fleetgate/templates/service.yaml
apiVersion: v1
kind: Service
metadata:
  name: edge
  namespace: infra
  labels:
    app.kubernetes.io/component: control-plane
    app.kubernetes.io/instance: rel
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: fleetgate
    app.kubernetes.io/part-of: fleetgate
    app.kubernetes.io/version: 0.1.0
    helm.sh/chart: fleetgate-0.1.0
    team: edge
    tier: control
  annotations:
    example.com/scrape: "true"
spec:
  type: ClusterIP
  selector:
    app.kubernetes.io/name: fleetgate
    app.kubernetes.io/instance: rel
  ports:
  - name: grpc-xds
    port: 9977
    targetPort: xds
  - name: http-metrics
    port: 9091
    targetPort: health

---
# Source: fleetgate/templates/deployment.yaml
apiVersion: apps/v1
kind: Deployment
metadata:
  name: edge
  namespace: infra
  labels:
    helm.sh/chart: fleetgate-0.1.0
    app.kubernetes.io/name: fleetgate
    app.kubernetes.io/instance: rel
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/part-of: fleetgate
    app.kubernetes.io/component: control-plane
    team: edge
spec:
  revisionHistoryLimit: 10
  strategy:
    rollingUpdate:
      maxSurge: 1
      maxUnavailable: 0
    type: RollingUpdate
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
        team: edge
        zone: edge
      annotations:
        example.com/note: "yes"
    spec:
      serviceAccountName: edge
      imagePullSecrets:
        - name: everywhere
        - name: here
      priorityClassName: system-cluster-critical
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
        image: "registry.example.com/mirror/fleetgate/fleetgate@sha256:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef"
        imagePullPolicy: Always
        args:
        - standalone
        - --kubernetes
        - --route-table-size
        - "64"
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
          value: edge
        - name: FLEETGATE_CONTROLLER_NAME
          value: fleetgate.dev/gateway
        - name: FLEETGATE_XDS_LISTEN
          value: "0.0.0.0:9977"
        - name: FLEETGATE_XDS_SERVICE
          value: "edge.infra.svc:9977"
        - name: FLEETGATE_HEALTH
          value: "0.0.0.0:9091"
        - name: FLEETGATE_REPLICA_LISTEN
          value: "0.0.0.0:18005"
        - name: FLEETGATE_STATE_DIR
          value: /var/lib/fleetgate/state
        - name: FLEETGATE_HISTORY
          value: "3"
        - name: FLEETGATE_LOG
          value: debug
        - name: FLEETGATE_PROXY_IMAGE
          value: "registry.example.com/mirror/team/proxy:1.40"
        - name: RUST_BACKTRACE
          value: "1"
        ports:
        - name: xds
          containerPort: 9977
        - name: health
          containerPort: 9091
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
        - mountPath: /extra
          name: extra
          readOnly: true
      volumes:
      - name: state
        emptyDir:
          sizeLimit: 1Gi
      - configMap:
          name: extra
        name: extra
      nodeSelector:
        kubernetes.io/os: linux
      affinity:
        nodeAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            nodeSelectorTerms:
            - matchExpressions:
              - key: edge
                operator: Exists
      tolerations:
        - effect: NoSchedule
          key: edge
          operator: Exists
      topologySpreadConstraints:
        - labelSelector:
            matchLabels:
              app.kubernetes.io/instance: 'rel'
          maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: ScheduleAnyway

---
# Source: fleetgate/templates/horizontalpodautoscaler.yaml
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata:
  name: edge
  namespace: infra
  labels:
    helm.sh/chart: fleetgate-0.1.0
    app.kubernetes.io/name: fleetgate
    app.kubernetes.io/instance: rel
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/part-of: fleetgate
    app.kubernetes.io/component: control-plane
    team: edge
spec:
  scaleTargetRef:
    apiVersion: apps/v1
    kind: Deployment
    name: edge
  minReplicas: 2
  maxReplicas: 5
  metrics:
  - type: Resource
    resource:
      name: cpu
      target:
        type: Utilization
        averageUtilization: 80
  - type: Resource
    resource:
      name: memory
      target:
        type: Utilization
        averageUtilization: 70
  behavior:
    scaleDown:
      stabilizationWindowSeconds: 600

---
# Source: fleetgate/templates/gatewayclass.yaml
apiVersion: gateway.networking.k8s.io/v1
kind: GatewayClass
metadata:
  name: edge
  labels:
    app.kubernetes.io/component: control-plane
    app.kubernetes.io/instance: rel
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: fleetgate
    app.kubernetes.io/part-of: fleetgate
    app.kubernetes.io/version: 0.1.0
    helm.sh/chart: fleetgate-0.1.0
    team: edge
  annotations:
    # Gateways serve on while fleetgate is away.
    helm.sh/resource-policy: keep
    example.com/owner: team-edge
spec:
  controllerName: fleetgate.dev/gateway
  description: "Envoys managed by fleetgate"
  parametersRef:
    group: gateway.gloo.solo.io
    kind: GatewayParameters
    name: edge
    namespace: infra

---
# Source: fleetgate/templates/servicemonitor.yaml
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: edge
  namespace: infra
  labels:
    app.kubernetes.io/component: control-plane
    app.kubernetes.io/instance: rel
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: fleetgate
    app.kubernetes.io/part-of: fleetgate
    app.kubernetes.io/version: 0.1.0
    helm.sh/chart: fleetgate-0.1.0
    release: prometheus
    team: edge
spec:
  namespaceSelector:
    matchNames: [infra]
  selector:
    matchLabels:
      app.kubernetes.io/name: fleetgate
      app.kubernetes.io/instance: rel
  endpoints:
  - port: http-metrics
    path: /metrics
    interval: 30s
    scrapeTimeout: 10s
    relabelings:
      - action: labeldrop
        regex: pod
