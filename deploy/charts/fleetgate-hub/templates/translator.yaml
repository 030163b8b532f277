{{- $part := list . "translator" -}}
apiVersion: apps/v1
kind: Deployment
{{ include "hub.metadata" $part }}
spec:
  replicas: {{ .Values.translator.replicaCount }}
  selector:
    matchLabels:
      {{- include "hub.selector" $part | nindent 6 }}
  template:
    {{- include "hub.pod" $part | nindent 4 }}
      volumes:
      {{- include "hub.credentials" $part | nindent 6 }}
      - name: data
        emptyDir: {}
      containers:
      {{- include "hub.server" $part | nindent 6 }}
        - --state-dir=/var/lib/fleetgate/state
        - --name=$(POD)
        - --distributors={{ include "hub.members" (list . "%s:18100" "distributor") }}
        ports:
        - {name: health, containerPort: 8081}
---
{{ include "hub.budget" $part }}
