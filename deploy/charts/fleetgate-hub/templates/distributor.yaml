{{- $part := list . "distributor" }}
{{- $external := .Values.nats.external }}
{{- $ours := printf "tls://%s:%d" (include "hub.host" .) (int .Values.service.ports.nats) }}
{{- include "hub.statefulSet" $part }}
      containers:
      {{- include "hub.server" $part | nindent 6 }}
        - --data-dir=/var/lib/fleetgate/data
        - --listen=0.0.0.0:18100
        - --advertise=$(POD).{{ include "hub.domain" $part }}:18100
        - --peers={{ include "hub.members" (list . "%s:18100" "distributor") }}
        - --advertise-nats={{ coalesce $external.advertise $external.urls (list $ours) | join "," }}
        ports:
        - {name: hub, containerPort: 18100}
        - {name: health, containerPort: 8081}
---
{{ include "hub.budget" $part }}
