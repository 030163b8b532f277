apiVersion: v2
name: fleetgate-hub
description: The hub of a fleet of Envoy gateways, with NATS, translators and distributors.
type: application
version: 0.1.0
appVersion: "0.1.0"
kubeVersion: ">=1.29.0-0"
keywords: [gateway-api, envoy, ingress, control-plane]
