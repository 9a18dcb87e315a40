//! quinn-proto as a WebAssembly module. One instance serves one UDP socket. The host
//! (src/quinn.ts) does all I/O and keeps the timers.
//!
//! Arguments are numbers, and bytes pass through one shared buffer. Stream ids and error codes are
//! `f64`, which JavaScript reads without `BigInt`. The host must not call an export from inside an
//! import.
mod connection;
mod endpoint;
mod host;
mod stream;
mod tls;

use std::cell::RefCell;

use quinn_proto::{Connection, VarInt};

use endpoint::State;

const BUFFER_BYTES: usize = 65_536;
/// The result of an export that has no handle, stream or time to return.
const NONE: f64 = -1.0;

thread_local! {
    static BUFFER: RefCell<Vec<u8>> = RefCell::new(vec![0; BUFFER_BYTES]);
    static STATE: RefCell<Option<State>> = const { RefCell::new(None) };
}

/// Returns the address of the shared buffer.
#[no_mangle]
extern "C" fn buffer() -> *mut u8 {
    BUFFER.with_borrow_mut(|buffer| buffer.as_mut_ptr())
}

fn with_state<T>(run: impl FnOnce(&mut State, &mut [u8]) -> T) -> T {
    STATE.with_borrow_mut(|state| {
        let state = state.as_mut().expect("start was called");
        BUFFER.with_borrow_mut(|buffer| run(state, buffer))
    })
}

fn with_connection<T>(handle: usize, run: impl FnOnce(&mut Connection, &mut [u8]) -> T) -> T {
    with_state(|state, buffer| {
        let connection = state.connections.get_mut(&handle).expect("a live handle");
        run(connection, buffer)
    })
}

fn varint(value: f64) -> VarInt {
    VarInt::from_u64(value as u64).unwrap_or(VarInt::MAX)
}

fn number(value: impl Into<u64>) -> f64 {
    value.into() as f64
}
