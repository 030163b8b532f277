{{- define "hub.natsConfiguration" -}}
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
  max_file_store: {{ .Values.nats.persistence.size }}
}
{{- if gt (int .Values.nats.replicaCount) 1 }}
cluster {
  name: fleetgate
  port: 6222
  no_advertise: true
  routes: [{{ include "hub.members" (list . "\"tls://%s:6222\"" "nats") }}]
  tls {
    cert_file: /etc/nats/credentials/routes.crt
    key_file: /etc/nats/credentials/routes.key
    ca_file: /etc/nats/credentials/routes-ca.crt
    timeout: 10
  }
}
{{- end }}
{{- end }}

{{- if not .Values.nats.external.urls }}
{{- $size := toString .Values.nats.persistence.size }}
{{- $least := add (div .Values.fleet.partitions 2) 2 }}
{{- if or (not (regexMatch "^[0-9]+Gi$" $size)) (lt (int64 (trimSuffix "Gi" $size)) $least) }}
{{- fail (printf "nats.persistence.size: each partition reserves 512Mi, so give %dGi or more, in whole Gi" $least) }}
{{- end }}
{{- $part := list . "nats" -}}
apiVersion: v1
kind: ConfigMap
{{ include "hub.metadata" $part }}
data:
  nats.conf: |
    {{- include "hub.natsConfiguration" . | nindent 4 }}
---
{{ include "hub.statefulSet" $part }}
      - name: configuration
        configMap:
          name: {{ include "hub.name" $part }}
      containers:
      {{- include "hub.container" $part | nindent 6 }}
        args: [--config, /etc/nats/configuration/nats.conf]
        {{- include "hub.probes" (list "/healthz" "/healthz?js-server-only=true" "/healthz?js-enabled-only=true") | nindent 8 }}
        volumeMounts:
        - {name: configuration, mountPath: /etc/nats/configuration, readOnly: true}
        - {name: credentials, mountPath: /etc/nats/credentials, readOnly: true}
        - {name: data, mountPath: /var/lib/nats}
        ports:
        - {name: nats, containerPort: 4222}
        - {name: routes, containerPort: 6222}
        - {name: health, containerPort: 8081}
---
{{ include "hub.budget" $part }}
{{- end }}
