//! Answers are compressed for clients that take gzip.

use envoy_types::pb::envoy::config::core::v3::TypedExtensionConfig;
use envoy_types::pb::envoy::extensions::compression::gzip::compressor::v3 as envoy;
use envoy_types::pb::envoy::extensions::filters::http::compressor::v3::Compressor;
use envoy_types::pb::envoy::extensions::filters::http::compressor::v3::compressor::{
    CommonDirectionConfig, ResponseDirectionConfig,
};
use envoy_types::pb::envoy::r#type::matcher::v3::string_matcher::MatchPattern;
use envoy_types::util::pack_any;

use super::ListenerFeature;
use crate::envoy::uint32;
use crate::features::values::text;
use crate::features::{Configured, Stage};
use crate::model::options::http_listener::{CompressionLevel, Gzip};

impl ListenerFeature for Gzip {
    fn http_filter(&self) -> Option<Configured> {
        let library = envoy::Gzip {
            memory_level: uint32(self.memory_level),
            compression_level: match self.compression_level {
                CompressionLevel::Default => 0,
                CompressionLevel::Speed => 1,
                CompressionLevel::Best => 9,
            },
            compression_strategy: self.compression_strategy as i32,
            window_bits: uint32(self.window_bits),
            chunk_size: None,
        };
        let answers = ResponseDirectionConfig {
            common_config: Some(CommonDirectionConfig {
                min_content_length: uint32(self.content_length),
                content_type_matcher: self
                    .content_type
                    .iter()
                    .cloned()
                    .map(MatchPattern::Exact)
                    .map(text)
                    .collect(),
                ..CommonDirectionConfig::default()
            }),
            disable_on_etag_header: self.disable_on_etag_header,
            remove_accept_encoding_header: self.remove_accept_encoding_header,
            ..ResponseDirectionConfig::default()
        };
        let library = TypedExtensionConfig { name: "gzip".to_owned(), typed_config: Some(pack_any(library)) };
        let compressor = Compressor {
            compressor_library: Some(library),
            response_direction_config: Some(answers),
            ..Compressor::default()
        };
        Some(((Stage::Answers, "envoy.filters.http.compressor"), pack_any(compressor)))
    }
}
