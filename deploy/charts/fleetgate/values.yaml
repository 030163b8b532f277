# Taken over from a chart that has this one in it.
global:
  imageRegistry: ""
  imagePullSecrets: []

# These three are for the chart fleetgate-agent, which shares this file.
cluster:
  # Its name in the fleet.
  name: ""
hub:
  # HOST:PORT of the distributors; several with commas.
  url: ""
  # How long the hub may be away or behind before the agent translates for itself.
  islandAfter: 10s
  # Proxies take their configuration from the distributors at that address, and only certificates from the agent.
  direct: false
join:
  # What `fleetgate cluster join NAME` prints; needed until the cluster has joined.
  token: ""
  # Or a Secret that has it under the key "token".
  existingSecret: ""

nameOverride: ""
fullnameOverride: ""
# Added to all objects.
commonLabels: {}

# The control plane's image: deploy/Dockerfile.
image:
  registry: ""
  repository: fleetgate/fleetgate
  # The chart's appVersion if empty.
  tag: ""
  # In the place of the tag.
  digest: ""
  pullPolicy: IfNotPresent
# Names of Secrets, or objects with a name.
imagePullSecrets: []

# The image of the proxies that fleetgate deploys: deploy/Dockerfile.proxy.
proxy:
  image:
    registry: ""
    repository: fleetgate/envoy
    tag: ""
    digest: ""

# Pods, unless autoscaling is on. They all serve proxies.
replicaCount: 1
revisionHistoryLimit: 10
# RollingUpdate, or Recreate where the state is on a volume that only one pod can have.
updateStrategy: {}

# Least severe messages to log: error, warn, info, debug or trace.
logLevel: info
# Versions of each object that the log of events keeps.
history: 10

# The log of events. It is made anew from the API server if it is lost; with it goes the history.
state:
  persistence:
    enabled: false
    # A claim that is there already; else one is made.
    existingClaim: ""
    storageClassName: ""
    accessModes: [ReadWriteOnce]
    size: 1Gi
    annotations: {}
  # Bound of the emptyDir, where there is no persistence.
  sizeLimit: 1Gi

xds:
  port: 18000
  # Where proxies find it, HOST:PORT; the Service's name in its namespace if empty.
  service: ""
health:
  port: 8081
# Where replicas ask each other, with mutual TLS.
replicas:
  port: 18005

service:
  type: ClusterIP
  annotations: {}
  labels: {}

serviceAccount:
  create: true
  # The chart's full name if empty ("default" if it is not made).
  name: ""
  annotations: {}
  labels: {}

rbac:
  create: true

# The only namespaces whose objects are read and written; all if empty.
watchNamespaces: []

# What may reach the control plane's pods: proxies xDS, everybody health and metrics.
networkPolicy:
  enabled: false
  # Peers besides the proxies that fleetgate deploys, e.g. of Envoys of your own.
  xdsFrom: []
  # The only peers for health and metrics, where not everybody; the kubelet gets through anyway.
  healthFrom: []

# Whose GatewayClasses are its own: another name for each installation in a cluster, and another gatewayClass.name.
controllerName: fleetgate.dev/gateway

# It is kept when fleetgate is uninstalled: without it its Gateways would be nobody's.
gatewayClass:
  create: true
  name: fleetgate
  description: Envoys managed by fleetgate
  labels: {}
  annotations: {}
  # E.g. {group: gateway.gloo.solo.io, kind: GatewayParameters, name: NAME, namespace: NAMESPACE}.
  parametersRef: {}

podDisruptionBudget:
  enabled: false
  # One of the two; minAvailable 1 if both are empty.
  minAvailable: ""
  maxUnavailable: ""

autoscaling:
  enabled: false
  minReplicas: 1
  maxReplicas: 3
  # Percent of the requests; 0 for none.
  targetCPUUtilizationPercentage: 80
  targetMemoryUtilizationPercentage: 0
  behavior: {}

metrics:
  serviceMonitor:
    enabled: false
    # The chart's own if empty.
    namespace: ""
    interval: 30s
    scrapeTimeout: 10s
    labels: {}
    annotations: {}
    relabelings: []
    metricRelabelings: []

resources:
  requests:
    cpu: 100m
    memory: 128Mi
  limits:
    memory: 512Mi

podSecurityContext:
  runAsNonRoot: true
  runAsUser: 10101
  runAsGroup: 10101
  fsGroup: 10101
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile:
    type: RuntimeDefault
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities:
    drop: [ALL]

# Replace the default probe's numbers.
readinessProbe:
  # Proxies find a control plane that is ready, so that it is asked often.
  periodSeconds: 1
  failureThreshold: 15
livenessProbe:
  periodSeconds: 10
  failureThreshold: 3
terminationGracePeriodSeconds: 30

podAnnotations: {}
podLabels: {}
priorityClassName: ""
nodeSelector: {}
affinity: {}
tolerations: []
topologySpreadConstraints: []

# Entries of the container's env, with FLEETGATE_* as in docs/cli.md.
extraEnv: []
# Flags of `fleetgate standalone`.
extraArgs: []
extraVolumes: []
extraVolumeMounts: []
