//! The calls from the module to its host.
use std::net::SocketAddr;

use quinn_proto::Transmit;

mod imports {
    #[link(wasm_import_module = "host")]
    extern "C" {
        /// Sets the address of the following datagrams.
        pub fn destination(ip: *const u8, length: usize, port: u16);
        pub fn datagram(bytes: *const u8, length: usize);
        pub fn event(kind: u32, stream: f64, code: f64);
        pub fn is_trusted(key: *const u8, length: usize) -> u32;
    }
}

/// `EVENTS` in src/quinn.ts has the same order.
pub enum Kind {
    Connected,
    Capacity,
    Readable,
    Writable,
    Acknowledged,
    Stopped,
    Ended,
    Reset,
    Closed,
    PeerError,
    LocalError,
    TimedOut,
    Forgotten,
    Drained,
}

pub fn emit(kind: Kind, stream: f64, code: f64) {
    unsafe { imports::event(kind as u32, stream, code) }
}

/// Asks the host about a public key (SPKI).
pub fn is_trusted(key: &[u8]) -> bool {
    unsafe { imports::is_trusted(key.as_ptr(), key.len()) == 1 }
}

/// The datagram that quinn writes next.
#[derive(Default)]
pub struct Output {
    pub bytes: Vec<u8>,
    destination: Option<SocketAddr>,
}

impl Output {
    pub fn send(&mut self, Transmit { destination, size, .. }: Transmit) {
        if self.destination.replace(destination) != Some(destination) {
            let ip = destination.ip().to_string();
            unsafe { imports::destination(ip.as_ptr(), ip.len(), destination.port()) }
        }
        let datagram = &self.bytes[..size];
        unsafe { imports::datagram(datagram.as_ptr(), datagram.len()) }
        self.bytes.clear();
    }
}
