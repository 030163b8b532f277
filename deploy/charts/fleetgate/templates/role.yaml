{{- if .Values.rbac.create }}
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ include "fleetgate.fullname" . }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "fleetgate.labels" . | nindent 4 }}
rules:
# The authority: Secret fleetgate-xds-ca, made if it is missing. A name cannot be asked for where something is created.
- apiGroups: [""]
  resources: [secrets]
  resourceNames: [fleetgate-xds-ca]
  verbs: [get, list, watch]
- apiGroups: [""]
  resources: [secrets]
  verbs: [create]
{{- if include "fleetgate.isAgent" . }}
# Who the cluster is in its fleet.
- apiGroups: [""]
  resources: [secrets]
  resourceNames: [fleetgate-agent-credentials]
  verbs: [get, patch]
{{- end }}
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
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ include "fleetgate.fullname" . }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "fleetgate.labels" . | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: {{ include "fleetgate.fullname" . }}
subjects:
- kind: ServiceAccount
  name: {{ include "fleetgate.serviceAccountName" . }}
  namespace: {{ .Release.Namespace }}
{{- end }}
