fleet: {id: prod, partitions: 32}
credentials: {authoritySecret: own-ca}
global: {imageRegistry: registry.example, imagePullSecrets: [pull]}
podAnnotations: {a: b}
distributor:
  replicaCount: 5
  nodeSelector: {pool: hub}
  persistence: {storageClassName: fast}
translator: {extraArgs: [--lease=10s]}
nats:
  external: {urls: ["tls://nats:4222"], advertise: ["tls://nats.example.com:4222"], allowUnsafeSync: true}
