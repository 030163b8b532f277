{{- include "fleetgate.checkValues" . }}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ include "fleetgate.fullname" . }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "fleetgate.labels" . | nindent 4 }}
spec:
  {{- if not .Values.autoscaling.enabled }}
  replicas: {{ .Values.replicaCount }}
  {{- end }}
  revisionHistoryLimit: {{ .Values.revisionHistoryLimit }}
  {{- if .Values.updateStrategy }}
  strategy:
    {{- toYaml .Values.updateStrategy | nindent 4 }}
  {{- else if .Values.state.persistence.enabled }}
  strategy:
    type: Recreate
  {{- end }}
  selector:
    matchLabels:
      {{- include "fleetgate.selectorLabels" . | nindent 6 }}
  template:
    metadata:
      labels:
        {{- $labels := merge (include "fleetgate.labels" . | fromYaml) .Values.podLabels }}
        {{- toYaml $labels | nindent 8 }}
      {{- with .Values.podAnnotations }}
      annotations:
        {{- toYaml . | nindent 8 }}
      {{- end }}
    spec:
      serviceAccountName: {{ include "fleetgate.serviceAccountName" . }}
      {{- with include "fleetgate.imagePullSecrets" . }}
      imagePullSecrets:
        {{- . | trim | nindent 8 }}
      {{- end }}
      {{- with .Values.priorityClassName }}
      priorityClassName: {{ . }}
      {{- end }}
      # Variables of Services would look like fleetgate's own.
      enableServiceLinks: false
      terminationGracePeriodSeconds: {{ .Values.terminationGracePeriodSeconds }}
      {{- with .Values.podSecurityContext }}
      securityContext:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      containers:
      - name: fleetgate
        image: {{ include "fleetgate.image" (list .Values.image .) | quote }}
        imagePullPolicy: {{ .Values.image.pullPolicy }}
        args:
        - {{ if include "fleetgate.isAgent" . }}agent{{ else }}standalone{{ end }}
        - --kubernetes
        {{- with .Values.extraArgs }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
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
          value: {{ include "fleetgate.fullname" . }}
        - name: FLEETGATE_CONTROLLER_NAME
          value: {{ .Values.controllerName }}
        - name: FLEETGATE_XDS_LISTEN
          value: {{ printf "0.0.0.0:%d" (int .Values.xds.port) | quote }}
        - name: FLEETGATE_XDS_SERVICE
          value: {{ default (printf "%s.%s.svc:%d" (include "fleetgate.fullname" .) .Release.Namespace (int .Values.xds.port)) .Values.xds.service | quote }}
        - name: FLEETGATE_HEALTH
          value: {{ printf "0.0.0.0:%d" (int .Values.health.port) | quote }}
        - name: FLEETGATE_REPLICA_LISTEN
          value: {{ printf "0.0.0.0:%d" (int .Values.replicas.port) | quote }}
        - name: FLEETGATE_STATE_DIR
          value: /var/lib/fleetgate/state
        - name: FLEETGATE_HISTORY
          value: {{ .Values.history | quote }}
        {{- with .Values.watchNamespaces }}
        - name: FLEETGATE_WATCH_NAMESPACES
          value: {{ join "," . | quote }}
        {{- end }}
        - name: FLEETGATE_LOG
          value: {{ .Values.logLevel }}
        - name: FLEETGATE_PROXY_IMAGE
          value: {{ include "fleetgate.image" (list .Values.proxy.image .) | quote }}
        {{- if include "fleetgate.isAgent" . }}
        - name: FLEETGATE_CLUSTER_NAME
          value: {{ .Values.cluster.name | quote }}
        - name: FLEETGATE_HUB
          value: {{ .Values.hub.url | quote }}
        - name: FLEETGATE_ISLAND_AFTER
          value: {{ .Values.hub.islandAfter | quote }}
        {{- if .Values.hub.direct }}
        - name: FLEETGATE_DIRECT
          value: "true"
        {{- end }}
        - name: FLEETGATE_JOIN_TOKEN
          valueFrom:
            secretKeyRef:
              name: {{ default (include "fleetgate.tokenSecret" .) .Values.join.existingSecret }}
              key: token
              # A cluster that has joined needs none.
              optional: true
        {{- end }}
        {{- with .Values.extraEnv }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
        ports:
        - name: xds
          containerPort: {{ .Values.xds.port }}
        - name: health
          containerPort: {{ .Values.health.port }}
        - name: replicas
          containerPort: {{ .Values.replicas.port }}
        readinessProbe:
          httpGet:
            path: /readyz
            port: health
          {{- with .Values.readinessProbe }}
          {{- toYaml . | nindent 10 }}
          {{- end }}
        livenessProbe:
          httpGet:
            path: /livez
            port: health
          {{- with .Values.livenessProbe }}
          {{- toYaml . | nindent 10 }}
          {{- end }}
        {{- with .Values.resources }}
        resources:
          {{- toYaml . | nindent 10 }}
        {{- end }}
        {{- with .Values.securityContext }}
        securityContext:
          {{- toYaml . | nindent 10 }}
        {{- end }}
        volumeMounts:
        - name: state
          mountPath: /var/lib/fleetgate
        {{- with .Values.extraVolumeMounts }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      volumes:
      - name: state
        {{- if .Values.state.persistence.enabled }}
        persistentVolumeClaim:
          claimName: {{ include "fleetgate.claimName" . }}
        {{- else }}
        emptyDir:
          sizeLimit: {{ .Values.state.sizeLimit }}
        {{- end }}
      {{- with .Values.extraVolumes }}
      {{- toYaml . | nindent 6 }}
      {{- end }}
      {{- with .Values.nodeSelector }}
      nodeSelector:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.affinity }}
      affinity:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.tolerations }}
      tolerations:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.topologySpreadConstraints }}
      topologySpreadConstraints:
        {{- tpl (toYaml .) $ | nindent 8 }}
      {{- end }}
