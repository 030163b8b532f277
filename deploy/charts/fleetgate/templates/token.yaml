{{- /* Named after the token, so that another one replaces the pods. */}}
{{- define "fleetgate.tokenSecret" -}}
{{ include "fleetgate.fullname" . }}-join-{{ sha256sum .Values.join.token | trunc 8 }}
{{- end }}

{{- if and (include "fleetgate.isAgent" .) .Values.join.token }}
apiVersion: v1
kind: Secret
metadata:
  name: {{ include "fleetgate.tokenSecret" . }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "fleetgate.labels" . | nindent 4 }}
data:
  token: {{ trim .Values.join.token | b64enc }}
{{- end }}
