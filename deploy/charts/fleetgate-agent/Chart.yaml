apiVersion: v2
name: fleetgate-agent
description: The agent of one cluster in a fleet of Envoy gateways.
type: application
version: 0.1.0
appVersion: "0.1.0"
kubeVersion: ">=1.29.0-0"
keywords: [gateway-api, envoy, ingress, control-plane]
# Templates and values are links to those of the chart fleetgate; this tells them apart.
annotations:
  fleetgate.dev/command: agent
