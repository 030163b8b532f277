{{- $name := include "fleetgate.fullname" . }}
{{- if not (regexMatch "^[a-z].{0,39}$" $name) }}
{{- fail (printf "%s cannot begin the names of pods: set fullnameOverride to a letter and up to 39 more characters" $name) }}
{{- end }}
{{- $service := .Values.service }}
{{- if ne (len $service.ports) (values $service.ports | toStrings | uniq | len) }}
{{- fail "service.ports: two are the same, choose another for one of them" }}
{{- end -}}
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "fleetgate.labels" . | nindent 4 }}
  {{- with $service.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  type: {{ $service.type }}
  {{- with $service.loadBalancerSourceRanges }}
  loadBalancerSourceRanges:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  # Each port leads to those of the pods that have a port of its name.
  selector:
    {{- include "fleetgate.selectorLabels" . | nindent 4 }}
  ports:
  {{- range $port, $number := omit $service.ports (empty .Values.nats.external.urls | ternary "" "nats") }}
  - name: tcp-{{ $port }}
    port: {{ $number }}
    targetPort: {{ $port }}
    {{- if eq $service.type "NodePort" }}
    nodePort: {{ $number }}
    {{- end }}
  {{- end }}
