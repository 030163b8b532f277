---
# Source: fleetgate-hub/templates/distributor.yaml
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: rel-fleetgate-hub-distributor
  namespace: infra
  labels:
    app.kubernetes.io/component: distributor
    app.kubernetes.io/instance: rel
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: fleetgate-hub
    app.kubernetes.io/part-of: fleetgate
    app.kubernetes.io/version: 0.1.0
    helm.sh/chart: fleetgate-hub-0.1.0
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: fleetgate-hub
      app.kubernetes.io/instance: rel
      app.kubernetes.io/component: distributor

---
# Source: fleetgate-hub/templates/nats.yaml
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: rel-fleetgate-hub-nats
  namespace: infra
  labels:
    app.kubernetes.io/component: nats
    app.kubernetes.io/instance: rel
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: fleetgate-hub
    app.kubernetes.io/part-of: fleetgate
    app.kubernetes.io/version: 0.1.0
    helm.sh/chart: fleetgate-hub-0.1.0
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: fleetgate-hub
      app.kubernetes.io/instance: rel
      app.kubernetes.io/component: nats

---
# Source: fleetgate-hub/templates/translator.yaml
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: rel-fleetgate-hub-translator
  namespace: infra
  labels:
    app.kubernetes.io/component: translator
    app.kubernetes.io/instance: rel
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: fleetgate-hub
    app.kubernetes.io/part-of: fleetgate
    app.kubernetes.io/version: 0.1.0
    helm.sh/chart: fleetgate-hub-0.1.0
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: fleetgate-hub
      app.kubernetes.io/instance: rel
      app.kubernetes.io/component: translator

---
# Source: fleetgate-hub/templates/nats.yaml
apiVersion: v1
kind: ConfigMap
metadata:
  name: rel-fleetgate-hub-nats
  namespace: infra
  labels:
    app.kubernetes.io/component: nats
    app.kubernetes.io/instance: rel
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: fleetgate-hub
    app.kubernetes.io/part-of: fleetgate
    app.kubernetes.io/version: 0.1.0
    helm.sh/chart: fleetgate-hub-0.1.0
data:
  nats.conf: |
    server_name: $POD
    port: 4222
    http_port: 8081
    include ../credentials/accounts.conf
    tls {
      cert_file: /etc/nats/credentials/tls.crt
      key_file: /etc/nats/credentials/tls.key
      timeout: 10
    }
    jetstream {
      store_dir: /var/lib/nats
      # What is acknowledged is on disk.
      sync_interval: always
      max_file_store: 20Gi
    }
    cluster {
      name: fleetgate
      port: 6222
      no_advertise: true
      routes: ["tls://rel-fleetgate-hub-nats-0.rel-fleetgate-hub-nats.infra.svc:6222","tls://rel-fleetgate-hub-nats-1.rel-fleetgate-hub-nats.infra.svc:6222","tls://rel-fleetgate-hub-nats-2.rel-fleetgate-hub-nats.infra.svc:6222"]
      tls {
        cert_file: /etc/nats/credentials/routes.crt
        key_file: /etc/nats/credentials/routes.key
        ca_file: /etc/nats/credentials/routes-ca.crt
        timeout: 10
      }
    }

---
# Source: fleetgate-hub/templates/distributor.yaml
apiVersion: v1
kind: Service
metadata:
  name: rel-fleetgate-hub-distributor
  namespace: infra
  labels:
    app.kubernetes.io/component: distributor
    app.kubernetes.io/instance: rel
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: fleetgate-hub
    app.kubernetes.io/part-of: fleetgate
    app.kubernetes.io/version: 0.1.0
    helm.sh/chart: fleetgate-hub-0.1.0
spec:
  clusterIP: None
  # Members get ready by finding each other.
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: fleetgate-hub
    app.kubernetes.io/instance: rel
    app.kubernetes.io/component: distributor
  ports:
  - {name: http-health, port: 8081, targetPort: health}

---
# Source: fleetgate-hub/templates/nats.yaml
apiVersion: v1
kind: Service
metadata:
  name: rel-fleetgate-hub-nats
  namespace: infra
  labels:
    app.kubernetes.io/component: nats
    app.kubernetes.io/instance: rel
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: fleetgate-hub
    app.kubernetes.io/part-of: fleetgate
    app.kubernetes.io/version: 0.1.0
    helm.sh/chart: fleetgate-hub-0.1.0
spec:
  clusterIP: None
  # Members get ready by finding each other.
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: fleetgate-hub
    app.kubernetes.io/instance: rel
    app.kubernetes.io/component: nats
  ports:
  - {name: http-health, port: 8081, targetPort: health}

---
# Source: fleetgate-hub/templates/service.yaml
apiVersion: v1
kind: Service
metadata:
  name: rel-fleetgate-hub
  namespace: infra
  labels:
    helm.sh/chart: fleetgate-hub-0.1.0
    app.kubernetes.io/name: fleetgate-hub
    app.kubernetes.io/instance: rel
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/part-of: fleetgate
    app.kubernetes.io/component: control-plane
spec:
  type: LoadBalancer
  # Each port leads to those of the pods that have a port of its name.
  selector:
    app.kubernetes.io/name: fleetgate-hub
    app.kubernetes.io/instance: rel
  ports:
  - name: tcp-hub
    port: 18100
    targetPort: hub
  - name: tcp-nats
    port: 4222
    targetPort: nats

---
# Source: fleetgate-hub/templates/translator.yaml
apiVersion: apps/v1
kind: Deployment
metadata:
  name: rel-fleetgate-hub-translator
  namespace: infra
  labels:
    app.kubernetes.io/component: translator
    app.kubernetes.io/instance: rel
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: fleetgate-hub
    app.kubernetes.io/part-of: fleetgate
    app.kubernetes.io/version: 0.1.0
    helm.sh/chart: fleetgate-hub-0.1.0
spec:
  replicas: 2
  selector:
    matchLabels:
      app.kubernetes.io/name: fleetgate-hub
      app.kubernetes.io/instance: rel
      app.kubernetes.io/component: translator
  template:
    metadata:
      labels:
        app.kubernetes.io/component: translator
        app.kubernetes.io/instance: rel
        app.kubernetes.io/managed-by: Helm
        app.kubernetes.io/name: fleetgate-hub
        app.kubernetes.io/part-of: fleetgate
        app.kubernetes.io/version: 0.1.0
        helm.sh/chart: fleetgate-hub-0.1.0
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        fsGroup: 10101
        fsGroupChangePolicy: OnRootMismatch
        runAsGroup: 10101
        runAsNonRoot: true
        runAsUser: 10101
        seccompProfile:
          type: RuntimeDefault
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
          - weight: 100
            podAffinityTerm:
              topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels:
                  app.kubernetes.io/name: fleetgate-hub
                  app.kubernetes.io/instance: rel
                  app.kubernetes.io/component: translator
      volumes:
      - name: credentials
        secret:
          secretName: rel-fleetgate-hub-translator
          defaultMode: 0440
      - name: data
        emptyDir: {}
      containers:
      - name: translator
        image: "fleetgate/fleetgate:0.1.0"
        imagePullPolicy: IfNotPresent
        resources:
          limits:
            memory: 2Gi
          requests:
            cpu: 250m
            memory: 256Mi
        securityContext:
          allowPrivilegeEscalation: false
          capabilities:
            drop:
            - ALL
          readOnlyRootFilesystem: true
        env:
        - name: POD
          valueFrom:
            fieldRef:
              fieldPath: metadata.name
        - name: FLEETGATE_LOG
          value: info
        startupProbe:
          httpGet: {path: "/livez", port: health}
          periodSeconds: 2
          timeoutSeconds: 5
          failureThreshold: 300
        readinessProbe:
          httpGet: {path: "/readyz", port: health}
          periodSeconds: 2
          timeoutSeconds: 5
          failureThreshold: 5
        livenessProbe:
          httpGet: {path: "/livez", port: health}
          timeoutSeconds: 5
          failureThreshold: 6
        volumeMounts:
        - {name: credentials, mountPath: /etc/fleetgate, readOnly: true}
        - {name: data, mountPath: /var/lib/fleetgate}
        args:
        - translator
        - --credentials=/etc/fleetgate
        - --health=0.0.0.0:8081
        - --nats=tls://rel-fleetgate-hub-nats-0.rel-fleetgate-hub-nats.infra.svc:4222,tls://rel-fleetgate-hub-nats-1.rel-fleetgate-hub-nats.infra.svc:4222,tls://rel-fleetgate-hub-nats-2.rel-fleetgate-hub-nats.infra.svc:4222
        - --nats-replicas=3
        - --state-dir=/var/lib/fleetgate/state
        - --name=$(POD)
        - --distributors=rel-fleetgate-hub-distributor-0.rel-fleetgate-hub-distributor.infra.svc:18100,rel-fleetgate-hub-distributor-1.rel-fleetgate-hub-distributor.infra.svc:18100,rel-fleetgate-hub-distributor-2.rel-fleetgate-hub-distributor.infra.svc:18100
        ports:
        - {name: health, containerPort: 8081}

---
# Source: fleetgate-hub/templates/distributor.yaml
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: rel-fleetgate-hub-distributor
  namespace: infra
  labels:
    app.kubernetes.io/component: distributor
    app.kubernetes.io/instance: rel
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: fleetgate-hub
    app.kubernetes.io/part-of: fleetgate
    app.kubernetes.io/version: 0.1.0
    helm.sh/chart: fleetgate-hub-0.1.0
spec:
  serviceName: rel-fleetgate-hub-distributor
  replicas: 3
  podManagementPolicy: Parallel
  selector:
    matchLabels:
      app.kubernetes.io/name: fleetgate-hub
      app.kubernetes.io/instance: rel
      app.kubernetes.io/component: distributor
  volumeClaimTemplates:
  - metadata:
      name: data
    spec:
      accessModes: [ReadWriteOnce]
      resources:
        requests:
          storage: 10Gi
  template:
    metadata:
      labels:
        app.kubernetes.io/component: distributor
        app.kubernetes.io/instance: rel
        app.kubernetes.io/managed-by: Helm
        app.kubernetes.io/name: fleetgate-hub
        app.kubernetes.io/part-of: fleetgate
        app.kubernetes.io/version: 0.1.0
        helm.sh/chart: fleetgate-hub-0.1.0
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        fsGroup: 10101
        fsGroupChangePolicy: OnRootMismatch
        runAsGroup: 10101
        runAsNonRoot: true
        runAsUser: 10101
        seccompProfile:
          type: RuntimeDefault
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
          - weight: 100
            podAffinityTerm:
              topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels:
                  app.kubernetes.io/name: fleetgate-hub
                  app.kubernetes.io/instance: rel
                  app.kubernetes.io/component: distributor
      volumes:
      - name: credentials
        secret:
          secretName: rel-fleetgate-hub-distributor
          defaultMode: 0440
      containers:
      - name: distributor
        image: "fleetgate/fleetgate:0.1.0"
        imagePullPolicy: IfNotPresent
        resources:
          limits:
            memory: 2Gi
          requests:
            cpu: 250m
            memory: 256Mi
        securityContext:
          allowPrivilegeEscalation: false
          capabilities:
            drop:
            - ALL
          readOnlyRootFilesystem: true
        env:
        - name: POD
          valueFrom:
            fieldRef:
              fieldPath: metadata.name
        - name: FLEETGATE_LOG
          value: info
        startupProbe:
          httpGet: {path: "/livez", port: health}
          periodSeconds: 2
          timeoutSeconds: 5
          failureThreshold: 300
        readinessProbe:
          httpGet: {path: "/readyz", port: health}
          periodSeconds: 2
          timeoutSeconds: 5
          failureThreshold: 5
        livenessProbe:
          httpGet: {path: "/livez", port: health}
          timeoutSeconds: 5
          failureThreshold: 6
        volumeMounts:
        - {name: credentials, mountPath: /etc/fleetgate, readOnly: true}
        - {name: data, mountPath: /var/lib/fleetgate}
        args:
        - distributor
        - --credentials=/etc/fleetgate
        - --health=0.0.0.0:8081
        - --nats=tls://rel-fleetgate-hub-nats-0.rel-fleetgate-hub-nats.infra.svc:4222,tls://rel-fleetgate-hub-nats-1.rel-fleetgate-hub-nats.infra.svc:4222,tls://rel-fleetgate-hub-nats-2.rel-fleetgate-hub-nats.infra.svc:4222
        - --nats-replicas=3
        - --data-dir=/var/lib/fleetgate/data
        - --listen=0.0.0.0:18100
        - --advertise=$(POD).rel-fleetgate-hub-distributor.infra.svc:18100
        - --peers=rel-fleetgate-hub-distributor-0.rel-fleetgate-hub-distributor.infra.svc:18100,rel-fleetgate-hub-distributor-1.rel-fleetgate-hub-distributor.infra.svc:18100,rel-fleetgate-hub-distributor-2.rel-fleetgate-hub-distributor.infra.svc:18100
        - --advertise-nats=tls://hub.example.com:4222
        ports:
        - {name: hub, containerPort: 18100}
        - {name: health, containerPort: 8081}

---
# Source: fleetgate-hub/templates/nats.yaml
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: rel-fleetgate-hub-nats
  namespace: infra
  labels:
    app.kubernetes.io/component: nats
    app.kubernetes.io/instance: rel
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: fleetgate-hub
    app.kubernetes.io/part-of: fleetgate
    app.kubernetes.io/version: 0.1.0
    helm.sh/chart: fleetgate-hub-0.1.0
spec:
  serviceName: rel-fleetgate-hub-nats
  replicas: 3
  podManagementPolicy: Parallel
  selector:
    matchLabels:
      app.kubernetes.io/name: fleetgate-hub
      app.kubernetes.io/instance: rel
      app.kubernetes.io/component: nats
  volumeClaimTemplates:
  - metadata:
      name: data
    spec:
      accessModes: [ReadWriteOnce]
      resources:
        requests:
          storage: 20Gi
  template:
    metadata:
      labels:
        app.kubernetes.io/component: nats
        app.kubernetes.io/instance: rel
        app.kubernetes.io/managed-by: Helm
        app.kubernetes.io/name: fleetgate-hub
        app.kubernetes.io/part-of: fleetgate
        app.kubernetes.io/version: 0.1.0
        helm.sh/chart: fleetgate-hub-0.1.0
      annotations:
        checksum/configuration: ed700be04c98e8ee8b29680f2d7e2b76e34569e3fdcab5f2f50742f5ac6779bf
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        fsGroup: 10101
        fsGroupChangePolicy: OnRootMismatch
        runAsGroup: 10101
        runAsNonRoot: true
        runAsUser: 10101
        seccompProfile:
          type: RuntimeDefault
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
          - weight: 100
            podAffinityTerm:
              topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels:
                  app.kubernetes.io/name: fleetgate-hub
                  app.kubernetes.io/instance: rel
                  app.kubernetes.io/component: nats
      volumes:
      - name: credentials
        secret:
          secretName: rel-fleetgate-hub-nats
          defaultMode: 0440
      - name: configuration
        configMap:
          name: rel-fleetgate-hub-nats
      containers:
      - name: nats
        image: "nats:2.15.2-scratch"
        imagePullPolicy: IfNotPresent
        resources:
          limits:
            memory: 2Gi
          requests:
            cpu: 250m
            memory: 256Mi
        securityContext:
          allowPrivilegeEscalation: false
          capabilities:
            drop:
            - ALL
          readOnlyRootFilesystem: true
        env:
        - name: POD
          valueFrom:
            fieldRef:
              fieldPath: metadata.name
        args: [--config, /etc/nats/configuration/nats.conf]
        startupProbe:
          httpGet: {path: "/healthz", port: health}
          periodSeconds: 2
          timeoutSeconds: 5
          failureThreshold: 300
        readinessProbe:
          httpGet: {path: "/healthz?js-server-only=true", port: health}
          periodSeconds: 2
          timeoutSeconds: 5
          failureThreshold: 5
        livenessProbe:
          httpGet: {path: "/healthz?js-enabled-only=true", port: health}
          timeoutSeconds: 5
          failureThreshold: 6
        volumeMounts:
        - {name: configuration, mountPath: /etc/nats/configuration, readOnly: true}
        - {name: credentials, mountPath: /etc/nats/credentials, readOnly: true}
        - {name: data, mountPath: /var/lib/nats}
        ports:
        - {name: nats, containerPort: 4222}
        - {name: routes, containerPort: 6222}
        - {name: health, containerPort: 8081}
---
# Source: fleetgate-hub/templates/init.yaml
apiVersion: v1
kind: ServiceAccount
metadata:
  name: rel-fleetgate-hub-init
  namespace: infra
  labels:
    app.kubernetes.io/component: init
    app.kubernetes.io/instance: rel
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: fleetgate-hub
    app.kubernetes.io/part-of: fleetgate
    app.kubernetes.io/version: 0.1.0
    helm.sh/chart: fleetgate-hub-0.1.0
  annotations:
    helm.sh/hook: pre-install,pre-upgrade
    helm.sh/hook-weight: "0"
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded

---
# Source: fleetgate-hub/templates/init.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: rel-fleetgate-hub-init
  namespace: infra
  labels:
    app.kubernetes.io/component: init
    app.kubernetes.io/instance: rel
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: fleetgate-hub
    app.kubernetes.io/part-of: fleetgate
    app.kubernetes.io/version: 0.1.0
    helm.sh/chart: fleetgate-hub-0.1.0
  annotations:
    helm.sh/hook: pre-install,pre-upgrade
    helm.sh/hook-weight: "0"
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
rules:
- apiGroups: [""]
  resources: [secrets]
  resourceNames:
  - rel-fleetgate-hub-distributor
  - rel-fleetgate-hub-translator
  - rel-fleetgate-hub-operator
  - rel-fleetgate-hub-nats
  verbs: [get, patch]
- apiGroups: [""]
  resources: [secrets]
  verbs: [create]

---
# Source: fleetgate-hub/templates/init.yaml
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: rel-fleetgate-hub-init
  namespace: infra
  labels:
    app.kubernetes.io/component: init
    app.kubernetes.io/instance: rel
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: fleetgate-hub
    app.kubernetes.io/part-of: fleetgate
    app.kubernetes.io/version: 0.1.0
    helm.sh/chart: fleetgate-hub-0.1.0
  annotations:
    helm.sh/hook: pre-install,pre-upgrade
    helm.sh/hook-weight: "1"
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: rel-fleetgate-hub-init}
subjects:
- {kind: ServiceAccount, name: rel-fleetgate-hub-init, namespace: infra}

---
# Source: fleetgate-hub/templates/init.yaml
apiVersion: batch/v1
kind: Job
metadata:
  name: rel-fleetgate-hub-init
  namespace: infra
  labels:
    app.kubernetes.io/component: init
    app.kubernetes.io/instance: rel
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: fleetgate-hub
    app.kubernetes.io/part-of: fleetgate
    app.kubernetes.io/version: 0.1.0
    helm.sh/chart: fleetgate-hub-0.1.0
  annotations:
    helm.sh/hook: pre-install,pre-upgrade
    helm.sh/hook-weight: "2"
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  backoffLimit: 2
  template:
    metadata:
      labels:
        app.kubernetes.io/component: init
        app.kubernetes.io/instance: rel
        app.kubernetes.io/managed-by: Helm
        app.kubernetes.io/name: fleetgate-hub
        app.kubernetes.io/part-of: fleetgate
        app.kubernetes.io/version: 0.1.0
        helm.sh/chart: fleetgate-hub-0.1.0
    spec:
      automountServiceAccountToken: true
      enableServiceLinks: false
      securityContext:
        fsGroup: 10101
        fsGroupChangePolicy: OnRootMismatch
        runAsGroup: 10101
        runAsNonRoot: true
        runAsUser: 10101
        seccompProfile:
          type: RuntimeDefault
      serviceAccountName: rel-fleetgate-hub-init
      restartPolicy: Never
      containers:
      - name: init
        image: "fleetgate/fleetgate:0.1.0"
        imagePullPolicy: IfNotPresent
        resources:
          limits:
            memory: 2Gi
          requests:
            cpu: 250m
            memory: 256Mi
        securityContext:
          allowPrivilegeEscalation: false
          capabilities:
            drop:
            - ALL
          readOnlyRootFilesystem: true
        env:
        - name: POD
          valueFrom:
            fieldRef:
              fieldPath: metadata.name
        args:
        - hub
        - init
        - --secrets=rel-fleetgate-hub
        - --partitions=16
        # This chart's servers, and those of the official chart as release "nats".
        - --nats-names=*.rel-fleetgate-hub-nats.infra.svc,*.nats-headless

