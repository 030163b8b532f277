# Taken over from a chart that has this one in it.
global:
  imageRegistry: ""
  imagePullSecrets: []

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

# The name or address by which other clusters reach the Service. If empty, only this cluster can join.
host: ""
# One Service leads to the distributors and to NATS. TLS must pass through it unopened.
service:
  type: LoadBalancer
  annotations: {}
  loadBalancerSourceRanges: []
  # With type NodePort these are the nodes' ports, too.
  ports:
    hub: 18100
    nats: 4222

# Neither can be changed later.
fleet:
  # Random if empty.
  id: ""
  partitions: 16

credentials:
  # A Job makes and renews the Secrets FULLNAME-distributor, -translator, -operator and -nats; else they are yours.
  create: true
  # A Secret with tls.crt and tls.key (PKCS#8) of an authority of your own.
  authoritySecret: ""

translator:
  replicaCount: 2
  extraArgs: []
  resources:
    requests:
      cpu: 250m
      memory: 256Mi
    limits:
      memory: 2Gi
  nodeSelector: {}
  # If empty, its pods keep to different nodes where they can.
  affinity: {}
  tolerations: []
  topologySpreadConstraints: []

distributor:
  replicaCount: 3
  extraArgs: []
  persistence:
    # An emptyDir of that size if not.
    enabled: true
    storageClassName: ""
    size: 10Gi
  resources:
    requests:
      cpu: 250m
      memory: 256Mi
    limits:
      memory: 2Gi
  nodeSelector: {}
  # If empty, its pods keep to different nodes where they can.
  affinity: {}
  tolerations: []
  topologySpreadConstraints: []

nats:
  # Servers of your own; the chart runs none then.
  external:
    urls: []
    # Where agents reach them; urls if empty.
    advertise: []
    # Take servers without sync_interval: always. A power cut then loses acknowledged events.
    allowUnsafeSync: false
  # Servers, the chart's or yours. Up to three hold each stream.
  replicaCount: 3
  image:
    registry: ""
    repository: nats
    tag: 2.15.2-scratch
    digest: ""
    pullPolicy: IfNotPresent
  persistence:
    # An emptyDir of that size if not.
    enabled: true
    storageClassName: ""
    size: 20Gi
  resources:
    requests:
      cpu: 250m
      memory: 256Mi
    limits:
      memory: 2Gi
  nodeSelector: {}
  # If empty, its pods keep to different nodes where they can.
  affinity: {}
  tolerations: []
  topologySpreadConstraints: []

logLevel: info
podAnnotations: {}
podLabels: {}
priorityClassName: ""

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
