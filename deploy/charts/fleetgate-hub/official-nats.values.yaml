# Values for the official chart of NATS (nats/nats), as release "nats" beside a hub named fleetgate-hub: see README.md.
config:
  cluster:
    enabled: true
    replicas: 3
    tls:
      enabled: true
      secretName: fleetgate-hub-nats
      cert: routes.crt
      key: routes.key
      merge:
        # Not the fleet's authority: with that, an agent would pass for a server.
        ca_file: /etc/nats-certs/cluster/routes-ca.crt
  jetstream:
    enabled: true
    fileStore:
      pvc:
        size: 20Gi
    merge:
      sync_interval: always
  nats:
    tls:
      enabled: true
      secretName: fleetgate-hub-nats
  merge:
    accounts$include: ../nats-certs/nats/accounts.conf
service:
  merge:
    spec:
      type: LoadBalancer
natsBox:
  enabled: false
