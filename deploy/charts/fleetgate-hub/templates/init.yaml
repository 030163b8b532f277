{{- /* Before all else: what `hub init` refuses stops an upgrade while nothing has changed. */}}
{{- define "hub.hook" -}}
{{ include "hub.metadata" (list (first .) "init") }}
  annotations:
    helm.sh/hook: pre-install,pre-upgrade
    helm.sh/hook-weight: {{ last . | quote }}
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
{{- end }}

{{- if .Values.credentials.create }}
{{- $part := list . "init" }}
{{- $name := include "hub.name" $part -}}
apiVersion: v1
kind: ServiceAccount
{{ include "hub.hook" (list . 0) }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
{{ include "hub.hook" (list . 0) }}
rules:
- apiGroups: [""]
  resources: [secrets]
  resourceNames:
  {{- range list "distributor" "translator" "operator" "nats" }}
  - {{ include "hub.name" (list $ .) }}
  {{- end }}
  verbs: [get, patch]
- apiGroups: [""]
  resources: [secrets]
  verbs: [create]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
{{ include "hub.hook" (list . 1) }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }}}
subjects:
- {kind: ServiceAccount, name: {{ $name }}, namespace: {{ .Release.Namespace }}}
---
apiVersion: batch/v1
kind: Job
{{ include "hub.hook" (list . 2) }}
spec:
  backoffLimit: 2
  template:
    {{- include "hub.pod" $part | nindent 4 }}
      serviceAccountName: {{ $name }}
      restartPolicy: Never
      containers:
      {{- include "hub.container" $part | nindent 6 }}
        args:
        - hub
        - init
        - --secrets={{ include "fleetgate.fullname" . }}
        - --partitions={{ .Values.fleet.partitions }}
        # This chart's servers, and those of the official chart as release "nats".
        - --nats-names=*.{{ include "hub.domain" (list . "nats") }},*.nats-headless
        {{- with .Values.fleet.id }}
        - --fleet={{ . }}
        {{- end }}
        {{- with .Values.credentials.authoritySecret }}
        - --ca-cert=/etc/fleetgate/tls.crt
        - --ca-key=/etc/fleetgate/tls.key
        volumeMounts:
        - {name: authority, mountPath: /etc/fleetgate, readOnly: true}
      volumes:
      - name: authority
        secret:
          secretName: {{ . }}
          defaultMode: 0440
        {{- end }}
{{- end }}
