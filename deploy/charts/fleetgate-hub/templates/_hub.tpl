{{- /* Most of these take (list ROOT PART), where PART is distributor, translator, nats or init. */}}

{{- define "hub.name" -}}
{{ include "fleetgate.fullname" (first .) }}-{{ last . }}
{{- end }}

{{- define "hub.selector" -}}
{{ include "fleetgate.selectorLabels" (first .) }}
app.kubernetes.io/component: {{ last . }}
{{- end }}

{{- define "hub.labels" -}}
{{ merge (include "hub.selector" . | fromYaml) (include "fleetgate.labels" (first .) | fromYaml) | toYaml }}
{{- end }}

{{- define "hub.metadata" -}}
metadata:
  name: {{ include "hub.name" . }}
  namespace: {{ (first .).Release.Namespace }}
  labels:
    {{- include "hub.labels" . | nindent 4 }}
{{- end }}

{{- /* What the names of a StatefulSet's pods end with. */}}
{{- define "hub.domain" -}}
{{ include "hub.name" . }}.{{ (first .).Release.Namespace }}.svc
{{- end }}

{{- /* Of (list ROOT FORMAT PART): the names of its pods, each in the format, with commas. */}}
{{- define "hub.members" -}}
{{- range $number := until (int (get (first .).Values (last .)).replicaCount) }}
{{- if $number }},{{ end }}
{{- printf (index $ 1) (printf "%s-%d.%s" (include "hub.name" $) $number (include "hub.domain" $)) }}
{{- end }}
{{- end }}

{{- define "hub.host" -}}
{{ default (printf "%s.%s.svc" (include "fleetgate.fullname" .) .Release.Namespace) .Values.host }}
{{- end }}

{{- /* A pod's template up to its containers. The Job runs where distributors may. */}}
{{- define "hub.pod" -}}
{{- $root := first . }}
{{- $own := get $root.Values (last .) | default (pick $root.Values.distributor "nodeSelector" "tolerations") -}}
metadata:
  labels:
    {{- merge (include "hub.labels" . | fromYaml) $root.Values.podLabels | toYaml | nindent 4 }}
  {{- $annotations := deepCopy $root.Values.podAnnotations }}
  {{- if eq (last .) "nats" }}
  {{- $_ := set $annotations "checksum/configuration" (include "hub.natsConfiguration" $root | sha256sum) }}
  {{- end }}
  {{- with $annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  automountServiceAccountToken: {{ eq (last .) "init" }}
  enableServiceLinks: false
  {{- with include "fleetgate.imagePullSecrets" $root }}
  imagePullSecrets:
    {{- . | trim | nindent 4 }}
  {{- end }}
  {{- $fields := pick $own "nodeSelector" "affinity" "tolerations" "topologySpreadConstraints" }}
  {{- $_ := set $fields "priorityClassName" $root.Values.priorityClassName }}
  {{- $_ = set $fields "securityContext" $root.Values.podSecurityContext }}
  {{- range $field, $value := $fields }}
  {{- if $value }}
  {{- dict $field $value | toYaml | nindent 2 }}
  {{- end }}
  {{- end }}
  {{- if and $own.replicaCount (not $own.affinity) }}
  affinity:
    podAntiAffinity:
      preferredDuringSchedulingIgnoredDuringExecution:
      - weight: 100
        podAffinityTerm:
          topologyKey: kubernetes.io/hostname
          labelSelector:
            matchLabels:
              {{- include "hub.selector" . | nindent 14 }}
  {{- end }}
{{- end }}

{{- /* The start of its container. */}}
{{- define "hub.container" -}}
{{- $root := first . }}
{{- $own := get $root.Values (last .) | default $root.Values.distributor }}
{{- $image := default $root.Values.image $own.image -}}
- name: {{ last . }}
  image: {{ include "fleetgate.image" (list $image $root) | quote }}
  imagePullPolicy: {{ $image.pullPolicy }}
  {{- with $own.resources }}
  resources:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  {{- with $root.Values.securityContext }}
  securityContext:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  env:
  - name: POD
    valueFrom:
      fieldRef:
        fieldPath: metadata.name
{{- end }}

{{- /* The container of a translator or distributor, up to the flags that are its own. */}}
{{- define "hub.server" -}}
{{- $root := first . }}
{{- $nats := $root.Values.nats }}
{{- include "hub.container" . }}
  - name: FLEETGATE_LOG
    value: {{ $root.Values.logLevel }}
  {{- include "hub.probes" (list "/livez" "/readyz" "/livez") | nindent 2 }}
  volumeMounts:
  - {name: credentials, mountPath: /etc/fleetgate, readOnly: true}
  - {name: data, mountPath: /var/lib/fleetgate}
  args:
  - {{ last . }}
  - --credentials=/etc/fleetgate
  - --health=0.0.0.0:8081
  - --nats={{ join "," $nats.external.urls | default (include "hub.members" (list $root "tls://%s:4222" "nats")) }}
  - --nats-replicas={{ min 3 $nats.replicaCount }}
  {{- if $nats.external.allowUnsafeSync }}
  - --allow-unsafe-sync
  {{- end }}
  {{- with (get $root.Values (last .)).extraArgs }}
  {{- toYaml . | nindent 2 }}
  {{- end }}
{{- end }}

{{- /* Of (list STARTED READY LIVE), three paths. Reading a large store may take ten minutes. */}}
{{- define "hub.probes" -}}
startupProbe:
  httpGet: {path: {{ first . | quote }}, port: health}
  periodSeconds: 2
  timeoutSeconds: 5
  failureThreshold: 300
readinessProbe:
  httpGet: {path: {{ index . 1 | quote }}, port: health}
  periodSeconds: 2
  timeoutSeconds: 5
  failureThreshold: 5
livenessProbe:
  httpGet: {path: {{ last . | quote }}, port: health}
  timeoutSeconds: 5
  failureThreshold: 6
{{- end }}

{{- define "hub.credentials" -}}
- name: credentials
  secret:
    secretName: {{ include "hub.name" . }}
    defaultMode: 0440
{{- end }}

{{- /* A headless Service, and its StatefulSet up to the containers. */}}
{{- define "hub.statefulSet" -}}
{{- $own := get (first .).Values (last .) -}}
apiVersion: v1
kind: Service
{{ include "hub.metadata" . }}
spec:
  clusterIP: None
  # Members get ready by finding each other.
  publishNotReadyAddresses: true
  selector:
    {{- include "hub.selector" . | nindent 4 }}
  ports:
  - {name: http-health, port: 8081, targetPort: health}
---
apiVersion: apps/v1
kind: StatefulSet
{{ include "hub.metadata" . }}
spec:
  serviceName: {{ include "hub.name" . }}
  replicas: {{ $own.replicaCount }}
  podManagementPolicy: Parallel
  selector:
    matchLabels:
      {{- include "hub.selector" . | nindent 6 }}
  {{- if $own.persistence.enabled }}
  volumeClaimTemplates:
  - metadata:
      name: data
    spec:
      accessModes: [ReadWriteOnce]
      {{- with $own.persistence.storageClassName }}
      storageClassName: {{ . }}
      {{- end }}
      resources:
        requests:
          storage: {{ $own.persistence.size }}
  {{- end }}
  template:
    {{- include "hub.pod" . | nindent 4 }}
      volumes:
      {{- include "hub.credentials" . | nindent 6 }}
      {{- if not $own.persistence.enabled }}
      - name: data
        emptyDir:
          sizeLimit: {{ $own.persistence.size }}
      {{- end }}
{{- end }}

{{- define "hub.budget" -}}
apiVersion: policy/v1
kind: PodDisruptionBudget
{{ include "hub.metadata" . }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      {{- include "hub.selector" . | nindent 6 }}
{{- end }}
