//! The exports that start the endpoint, and give each datagram to its connection.
use std::cell::RefCell;
use std::collections::{HashMap, HashSet};
use std::net::{IpAddr, SocketAddr};
use std::sync::Arc;
use std::time::{Duration, Instant};

use bytes::BytesMut;
use quinn_proto::{
    AckFrequencyConfig, ClientConfig, Connection, ConnectionHandle, DatagramEvent, Endpoint,
    EndpointConfig, HashedConnectionIdGenerator, Incoming, ServerConfig, TransportConfig,
};
use ring::hmac;

use crate::host::Output;
use crate::{tls, varint, with_state, BUFFER, NONE, STATE};

/// The secret of `start`: a key for stateless resets, and then one for connection ids.
const RESET_KEY_BYTES: usize = 32;
const SECRET_BYTES: usize = RESET_KEY_BYTES + 8;

thread_local! {
    static TRANSPORT: RefCell<TransportConfig> = RefCell::default();
}

#[derive(Default)]
struct Limits {
    connections: usize,
    handshakes: usize,
    retry_above: usize,
}

pub struct State {
    pub endpoint: Endpoint,
    pub connections: HashMap<usize, Connection>,
    /// A failed handshake counts until it is forgotten, so that a flood of them meets the limits.
    pub handshakes: HashSet<usize>,
    pub output: Output,
    client: Option<ClientConfig>,
    limits: Limits,
    remote: SocketAddr,
}

impl State {
    fn add(&mut self, (handle, connection): (ConnectionHandle, Connection)) -> f64 {
        self.connections.insert(handle.0, connection);
        self.handshakes.insert(handle.0);
        handle.0 as f64
    }

    /// Accepts a new client, refuses it, or lets it prove its address first (RFC 9000 §8.1.2).
    fn admit(&mut self, incoming: Incoming) -> f64 {
        let handshakes = self.handshakes.len();
        let is_full = self.connections.len() >= self.limits.connections
            || handshakes >= self.limits.handshakes;
        let bytes = &mut self.output.bytes;
        let response = if is_full {
            Some(self.endpoint.refuse(incoming, bytes))
        } else if handshakes >= self.limits.retry_above && !incoming.remote_address_validated() {
            let retry = self.endpoint.retry(incoming, bytes);
            retry.map_err(|error| self.endpoint.ignore(error.into_incoming())).ok()
        } else {
            match self.endpoint.accept(incoming, Instant::now(), bytes, None) {
                Ok(accepted) => return self.add(accepted),
                Err(error) => error.response,
            }
        };
        if let Some(transmit) = response {
            self.output.send(transmit);
        }
        NONE
    }
}

/// Call it before `start`. A time of 0 turns its timer off.
#[no_mangle]
extern "C" fn configure(
    uni_streams: u32,
    bidi_streams: u32,
    stream_window: f64,
    connection_window: f64,
    idle_ms: u32,
    keep_alive_ms: u32,
) {
    // Senders wait for acknowledgements, so ask the peer not to delay them by 25 ms.
    let mut acknowledgements = AckFrequencyConfig::default();
    acknowledgements.ack_eliciting_threshold(0u32.into());
    let keep_alive = Duration::from_millis(keep_alive_ms.into());
    TRANSPORT.with_borrow_mut(|config| {
        config
            .max_concurrent_uni_streams(uni_streams.into())
            .max_concurrent_bidi_streams(bidi_streams.into())
            .stream_receive_window(varint(stream_window))
            .receive_window(varint(connection_window))
            .max_idle_timeout((idle_ms > 0).then(|| varint(idle_ms.into()).into()))
            .keep_alive_interval((keep_alive_ms > 0).then_some(keep_alive))
            .ack_frequency_config(Some(acknowledgements))
            .datagram_receive_buffer_size(None);
    });
}

/// With the same secret, a restarted server can tell its old clients that it has forgotten them
/// (RFC 9000 §10.3).
fn endpoint_config(secret: &[u8]) -> Option<EndpointConfig> {
    let (reset_key, id_key) = secret.split_at(RESET_KEY_BYTES);
    let id_key = u64::from_le_bytes(id_key.try_into().ok()?);
    let mut config = EndpointConfig::new(Arc::new(hmac::Key::new(hmac::HMAC_SHA256, reset_key)));
    config.cid_generator(move || Box::new(HashedConnectionIdGenerator::from_key(id_key)));
    Some(config)
}

fn create_state(is_server: bool, secret: &[u8], settings: tls::Settings) -> Option<State> {
    let transport = Arc::new(TRANSPORT.take());
    let (client, server) = if is_server {
        let mut config = ServerConfig::with_crypto(tls::server(settings)?);
        config.transport_config(transport);
        (None, Some(Arc::new(config)))
    } else {
        let mut config = ClientConfig::new(tls::client(settings)?);
        config.transport_config(transport);
        (Some(config), None)
    };
    // The search for a larger packet size must forbid fragmentation, which node:dgram cannot.
    let allow_mtu_discovery = false;
    let config = Arc::new(endpoint_config(secret)?);
    Some(State {
        endpoint: Endpoint::new(config, server, allow_mtu_discovery, None),
        connections: HashMap::new(),
        handshakes: HashSet::new(),
        output: Output::default(),
        client,
        limits: Limits::default(),
        remote: SocketAddr::from(([0, 0, 0, 0], 0)),
    })
}

/// The buffer holds secret, ALPN, certificate and key. Returns 0 if the last two are invalid.
#[no_mangle]
extern "C" fn start(
    is_server: u32,
    needs_client_key: u32,
    alpn_bytes: usize,
    certificate_bytes: usize,
    key_bytes: usize,
) -> u32 {
    let state = BUFFER.with_borrow_mut(|buffer| {
        let (secret, rest) = buffer.split_at(SECRET_BYTES);
        let (alpn, rest) = rest.split_at(alpn_bytes);
        let (certificate, rest) = rest.split_at(certificate_bytes);
        let settings = tls::Settings {
            alpn: alpn.to_vec(),
            certificate: certificate.to_vec(),
            key: rest[..key_bytes].to_vec(),
            needs_client_key: needs_client_key != 0,
        };
        let state = create_state(is_server != 0, secret, settings);
        buffer.fill(0);
        state
    });
    let is_valid = state.is_some();
    STATE.set(state);
    is_valid.into()
}

/// Sets the limits for new clients. Until then, a server refuses all.
#[no_mangle]
extern "C" fn limit(connections: usize, handshakes: usize, retry_above: usize) {
    with_state(|state, _| state.limits = Limits { connections, handshakes, retry_above });
}

/// Sets the address for `connect` and `receive`. The buffer holds the IP address as text. Returns
/// 0 if it is invalid.
#[no_mangle]
extern "C" fn remote(length: usize, port: u32) -> u32 {
    with_state(|state, buffer| {
        let Ok(ip) = String::from_utf8_lossy(&buffer[..length]).parse::<IpAddr>() else {
            return 0;
        };
        state.remote = SocketAddr::new(ip, port as u16);
        1
    })
}

/// Starts a handshake. Returns the handle of the connection, or -1.
#[no_mangle]
extern "C" fn connect() -> f64 {
    with_state(|state, _| {
        let config = state.client.clone().expect("a client");
        // A server is known by its key, so the IP address serves as its name.
        let name = state.remote.ip().to_string();
        let started = state.endpoint.connect(Instant::now(), config, state.remote, &name);
        started.map_or(NONE, |started| state.add(started))
    })
}

/// The buffer holds a datagram. Returns the handle of its connection, which may be new, or -1.
#[no_mangle]
extern "C" fn receive(length: usize) -> f64 {
    with_state(|state, buffer| {
        let datagram = BytesMut::from(&buffer[..length]);
        let response = &mut state.output.bytes;
        response.clear();
        match state.endpoint.handle(Instant::now(), state.remote, None, None, datagram, response) {
            Some(DatagramEvent::ConnectionEvent(handle, event)) => {
                let Some(connection) = state.connections.get_mut(&handle.0) else {
                    return NONE;
                };
                connection.handle_event(event);
                handle.0 as f64
            }
            Some(DatagramEvent::NewConnection(incoming)) => state.admit(incoming),
            Some(DatagramEvent::Response(transmit)) => {
                state.output.send(transmit);
                NONE
            }
            None => NONE,
        }
    })
}
