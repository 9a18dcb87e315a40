//! TLS 1.3 by rustls. rustls checks that the peer owns its key, and the host decides whether it
//! trusts that key. Names, dates and issuers of certificates mean nothing here.
use std::any::Any;
use std::sync::Arc;

use quinn_proto::crypto::rustls::{QuicClientConfig, QuicServerConfig};
use rustls::client::danger::{HandshakeSignatureValid, ServerCertVerified, ServerCertVerifier};
use rustls::crypto::ring::{cipher_suite, default_provider};
use rustls::crypto::{verify_tls13_signature, CryptoProvider, WebPkiSupportedAlgorithms};
use rustls::pki_types::{CertificateDer, PrivateKeyDer, ServerName, UnixTime};
use rustls::server::danger::{ClientCertVerified, ClientCertVerifier};
use rustls::server::ParsedCertificate;
use rustls::{CertificateError, DigitallySignedStruct, DistinguishedName, Error, SignatureScheme};

use crate::host;

pub struct Settings {
    pub alpn: Vec<u8>,
    /// DER. Empty for a client without a key.
    pub certificate: Vec<u8>,
    /// PKCS #8 as DER. Empty for a client without a key.
    pub key: Vec<u8>,
    pub needs_client_key: bool,
}

#[derive(Debug)]
struct AskHost {
    algorithms: WebPkiSupportedAlgorithms,
    needs_client_key: bool,
}

fn provider() -> Arc<CryptoProvider> {
    // WebAssembly has no AES instructions, so ChaCha20 comes first. QUIC needs AES-128 for its
    // first packets.
    let cipher_suites = vec![
        cipher_suite::TLS13_CHACHA20_POLY1305_SHA256,
        cipher_suite::TLS13_AES_128_GCM_SHA256,
        cipher_suite::TLS13_AES_256_GCM_SHA384,
    ];
    Arc::new(CryptoProvider { cipher_suites, ..default_provider() })
}

fn verifier(settings: &Settings) -> Arc<AskHost> {
    Arc::new(AskHost {
        algorithms: provider().signature_verification_algorithms,
        needs_client_key: settings.needs_client_key,
    })
}

pub fn client(settings: Settings) -> Option<Arc<QuicClientConfig>> {
    let builder = rustls::ClientConfig::builder_with_provider(provider())
        .with_safe_default_protocol_versions()
        .ok()?
        .dangerous()
        .with_custom_certificate_verifier(verifier(&settings));
    let mut config = if settings.key.is_empty() {
        builder.with_no_client_auth()
    } else {
        let key = PrivateKeyDer::Pkcs8(settings.key.into());
        builder.with_client_auth_cert(vec![settings.certificate.into()], key).ok()?
    };
    config.alpn_protocols = vec![settings.alpn];
    // A resumed session would skip the check of the key.
    config.resumption = rustls::client::Resumption::disabled();
    config.try_into().ok().map(Arc::new)
}

pub fn server(settings: Settings) -> Option<Arc<QuicServerConfig>> {
    let builder = rustls::ServerConfig::builder_with_provider(provider())
        .with_safe_default_protocol_versions()
        .ok()?
        .with_client_cert_verifier(verifier(&settings));
    let key = PrivateKeyDer::Pkcs8(settings.key.into());
    let mut config = builder.with_single_cert(vec![settings.certificate.into()], key).ok()?;
    config.alpn_protocols = vec![settings.alpn];
    config.ignore_client_order = true;
    config.send_tls13_tickets = 0;
    config.try_into().ok().map(Arc::new)
}

/// Returns the public key (SPKI) of the first certificate, which is the one that the peer proves.
pub fn key_of_chain(chain: Box<dyn Any>) -> Option<Vec<u8>> {
    let certificates = chain.downcast::<Vec<CertificateDer<'static>>>().ok()?;
    key_of(certificates.first()?).ok()
}

fn key_of(certificate: &CertificateDer) -> Result<Vec<u8>, Error> {
    let parsed = ParsedCertificate::try_from(certificate)?;
    Ok(parsed.subject_public_key_info().to_vec())
}

fn check(certificate: &CertificateDer) -> Result<(), Error> {
    if !host::is_trusted(&key_of(certificate)?) {
        return Err(CertificateError::ApplicationVerificationFailure.into());
    }
    Ok(())
}

/// The methods that both verifiers share.
macro_rules! verify_signatures {
    () => {
        fn verify_tls12_signature(
            &self,
            _message: &[u8],
            _certificate: &CertificateDer,
            _signature: &DigitallySignedStruct,
        ) -> Result<HandshakeSignatureValid, Error> {
            Err(Error::General("QUIC needs TLS 1.3".into()))
        }

        fn verify_tls13_signature(
            &self,
            message: &[u8],
            certificate: &CertificateDer,
            signature: &DigitallySignedStruct,
        ) -> Result<HandshakeSignatureValid, Error> {
            verify_tls13_signature(message, certificate, signature, &self.algorithms)
        }

        fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
            self.algorithms.supported_schemes()
        }
    };
}

impl ServerCertVerifier for AskHost {
    verify_signatures!();

    fn verify_server_cert(
        &self,
        certificate: &CertificateDer,
        _intermediates: &[CertificateDer],
        _name: &ServerName,
        _ocsp: &[u8],
        _now: UnixTime,
    ) -> Result<ServerCertVerified, Error> {
        check(certificate).map(|()| ServerCertVerified::assertion())
    }
}

impl ClientCertVerifier for AskHost {
    verify_signatures!();

    fn client_auth_mandatory(&self) -> bool {
        self.needs_client_key
    }

    fn root_hint_subjects(&self) -> &[DistinguishedName] {
        &[]
    }

    fn verify_client_cert(
        &self,
        certificate: &CertificateDer,
        _intermediates: &[CertificateDer],
        _now: UnixTime,
    ) -> Result<ClientCertVerified, Error> {
        check(certificate).map(|()| ClientCertVerified::assertion())
    }
}
