//! The exports that drive one connection.
use std::time::Instant;

use bytes::Bytes;
use quinn_proto::{ConnectionError, ConnectionHandle, Event, StreamEvent};

use crate::host::{emit, Kind};
use crate::{number, tls, varint, with_connection, with_state, NONE};

fn emit_closed(reason: ConnectionError) {
    let (kind, code) = match reason {
        ConnectionError::ApplicationClosed(close) => (Kind::Closed, number(close.error_code)),
        ConnectionError::ConnectionClosed(close) => (Kind::PeerError, number(close.error_code)),
        ConnectionError::TransportError(error) => (Kind::LocalError, number(error.code)),
        ConnectionError::TimedOut => (Kind::TimedOut, NONE),
        ConnectionError::Reset => (Kind::Forgotten, NONE),
        _ => (Kind::LocalError, NONE),
    };
    emit(kind, NONE, code);
}

/// Runs the timers of a connection, and reports its events.
#[no_mangle]
extern "C" fn poll(handle: usize) {
    with_state(|state, _| {
        let connection = state.connections.get_mut(&handle).expect("a live handle");
        connection.handle_timeout(Instant::now());
        let mut writable = Vec::new();
        let mut closed = None;
        while let Some(event) = connection.poll() {
            match event {
                Event::Connected => {
                    state.handshakes.remove(&handle);
                    emit(Kind::Connected, NONE, NONE);
                }
                Event::ConnectionLost { reason } => closed = Some(reason),
                Event::Stream(event) => match event {
                    StreamEvent::Opened { .. } | StreamEvent::Available { .. } => {
                        emit(Kind::Capacity, NONE, NONE)
                    }
                    StreamEvent::Readable { id } => emit(Kind::Readable, number(id), NONE),
                    StreamEvent::Writable { id } => writable.push(u64::from(id)),
                    StreamEvent::Finished { id } => emit(Kind::Acknowledged, number(id), NONE),
                    StreamEvent::Stopped { id, error_code } => {
                        emit(Kind::Stopped, number(id), number(error_code))
                    }
                },
                _ => {}
            }
        }
        // The oldest stream gets new credit first. quinn reports the newest first.
        writable.sort_unstable();
        for id in writable {
            emit(Kind::Writable, number(id), NONE);
        }
        if let Some(reason) = closed {
            emit_closed(reason);
        }
        if connection.is_drained() {
            emit(Kind::Drained, NONE, NONE);
        }
    })
}

/// Sends at most so many datagrams. Returns the milliseconds until the next `poll`, or -1.
#[no_mangle]
extern "C" fn flush(handle: usize, max_datagrams: u32) -> f64 {
    with_state(|state, _| {
        let connection = state.connections.get_mut(&handle).expect("a live handle");
        // The last events of a connection free its handle, so they wait for `forget`.
        if connection.is_drained() {
            return 0.0;
        }
        while let Some(event) = connection.poll_endpoint_events() {
            if let Some(response) = state.endpoint.handle_event(ConnectionHandle(handle), event) {
                connection.handle_event(response);
            }
        }
        let now = Instant::now();
        state.output.bytes.clear();
        for _ in 0..max_datagrams {
            let Some(transmit) = connection.poll_transmit(now, 1, &mut state.output.bytes) else {
                let wait = connection.poll_timeout().map(|at| at.saturating_duration_since(now));
                return wait.map_or(NONE, |wait| wait.as_secs_f64() * 1000.0);
            };
            state.output.send(transmit);
        }
        0.0
    })
}

/// Puts the public key of the peer (SPKI) into the buffer. Returns its length, or 0.
#[no_mangle]
extern "C" fn peer_key(handle: usize) -> usize {
    with_connection(handle, |connection, buffer| {
        let chain = connection.crypto_session().peer_identity();
        let key = chain.and_then(tls::key_of_chain).unwrap_or_default();
        // rustls takes no handshake message that is larger than the buffer.
        buffer[..key.len()].copy_from_slice(&key);
        key.len()
    })
}

#[no_mangle]
extern "C" fn close_connection(handle: usize, code: f64) {
    with_connection(handle, |connection, _| {
        connection.close(Instant::now(), varint(code), Bytes::new())
    });
}

/// Call it after `Drained`. The next connection may get the same handle.
#[no_mangle]
extern "C" fn forget(handle: usize) {
    with_state(|state, _| {
        let mut connection = state.connections.remove(&handle).expect("a live handle");
        state.handshakes.remove(&handle);
        while let Some(event) = connection.poll_endpoint_events() {
            state.endpoint.handle_event(ConnectionHandle(handle), event);
        }
    })
}
