//! Settings of k8sgateway 1.18: defaults of a whole installation.

use serde::Deserialize;

use super::upstream::{CircuitBreakers, SslParameters};
use super::{Block, Fields, api};

/// `gloo.solo.io/v1`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Deserialize)]
pub(crate) struct Settings {
    #[serde(default)]
    pub(crate) spec: Block<SettingsSpec>,
}

api! {
    #[serde(default)]
    struct SettingsSpec {
        gloo: GlooOptions,
        upstream_options: UpstreamOptions,
    }

    #[serde(default)]
    struct GlooOptions {
        /// For all Services, and for Upstreams that have none of their own.
        circuit_breakers: Option<CircuitBreakers>,
        istio_options: IstioOptions,
    }

    #[serde(default)]
    struct IstioOptions {
        /// Proxies with Istio's sidecar speak its mutual TLS to the Services of the mesh.
        enable_auto_mtls: bool,
    }

    #[serde(default)]
    struct UpstreamOptions {
        /// For Upstreams in TLS that have none of their own.
        ssl_parameters: Option<SslParameters>,
    }
}

impl Fields for SettingsSpec {
    const UNSUPPORTED: &'static [(&'static str, &'static str)] = &[
        (
            "flags of fleetgate, and values of its chart, say what it reads and where it listens",
            "discoveryNamespace watchNamespaces watchNamespaceSelectors refreshRate devMode kubernetes \
             kubernetesArtifactSource kubernetesConfigSource kubernetesSecretSource directoryArtifactSource \
             directoryConfigSource directorySecretSource gloo.xdsBindAddr gloo.restXdsBindAddr \
             gloo.proxyDebugBindAddr gloo.validationBindAddr gloo.enableRestEds observabilityOptions",
        ),
        (
            "fleetgate discovers nothing, and reads Kubernetes or files alone",
            "discovery consul consulDiscovery consulKvSource consulKvArtifactSource vaultSecretSource secretOptions \
             knative upstreamOptions.globalAnnotations",
        ),
        (
            "fleetgate has one behaviour here, which docs/behaviour.md describes",
            "gateway linkerd gloo.invalidConfigPolicy gloo.endpointsWarmingTimeout gloo.regexMaxProgramSize \
             gloo.removeUnusedFilters gloo.disableGrpcWeb gloo.disableKubernetesDestinations \
             gloo.disableProxyGarbageCollection",
        ),
        ("spec.kube.istio of GatewayParameters adds the sidecar", "gloo.istioOptions.enableIntegration"),
        ("a RouteOption has a field of this name", "gloo.istioOptions.appendXForwardedHost"),
        (
            "there are no transformations and no AWS Lambda yet",
            "gloo.awsOptions gloo.logTransformationRequestResponseInfo gloo.transformationEscapeCharacters",
        ),
        (
            "it is of the enterprise edition",
            "extauth namedExtauth ratelimit ratelimitServer rbac cachingServer extProc graphqlOptions consoleOptions \
             gloo.failoverUpstreamDnsPollingInterval",
        ),
    ];
}
