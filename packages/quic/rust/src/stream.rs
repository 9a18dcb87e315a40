//! The exports for the streams of a connection. None of them waits.
use quinn_proto::{Dir, ReadError, StreamId, WriteError};

use crate::host::{emit, Kind};
use crate::{number, varint, with_connection, NONE};

fn direction(is_bidi: u32) -> Dir {
    match is_bidi {
        0 => Dir::Uni,
        _ => Dir::Bi,
    }
}

fn id(stream: f64) -> StreamId {
    varint(stream).into()
}

/// Returns a stream id, or -1 while the peer allows no more.
#[no_mangle]
extern "C" fn open_stream(handle: usize, is_bidi: u32) -> f64 {
    with_connection(handle, |connection, _| {
        connection.streams().open(direction(is_bidi)).map_or(NONE, number)
    })
}

/// Returns the id of the next stream of the peer, or -1. Reports `Stopped` if that came earlier.
#[no_mangle]
extern "C" fn accept_stream(handle: usize, is_bidi: u32) -> f64 {
    with_connection(handle, |connection, _| {
        let Some(id) = connection.streams().accept(direction(is_bidi)) else {
            return NONE;
        };
        if id.dir() == Dir::Bi {
            if let Ok(Some(code)) = connection.send_stream(id).stopped() {
                emit(Kind::Stopped, number(id), number(code));
            }
        }
        number(id)
    })
}

/// Reads into the buffer, and returns the length. Reports `Ended` or `Reset` if nothing follows.
#[no_mangle]
extern "C" fn read_stream(handle: usize, stream: f64, max_bytes: usize) -> usize {
    with_connection(handle, |connection, buffer| {
        let mut receiver = connection.recv_stream(id(stream));
        let Ok(mut chunks) = receiver.read(true) else {
            return 0;
        };
        let mut length = 0;
        while length < max_bytes {
            match chunks.next(max_bytes - length) {
                Ok(Some(chunk)) => {
                    buffer[length..][..chunk.bytes.len()].copy_from_slice(&chunk.bytes);
                    length += chunk.bytes.len();
                    continue;
                }
                Ok(None) => emit(Kind::Ended, stream, NONE),
                Err(ReadError::Reset(code)) => emit(Kind::Reset, stream, number(code)),
                Err(ReadError::Blocked) => {}
            }
            break;
        }
        // The result says whether to send new credit. The host flushes after each read anyway.
        let _ = chunks.finalize();
        length
    })
}

/// Returns how many bytes of the buffer it took. FIN counts only if it took all. Returns -1 if the
/// stream was stopped, which `poll` reports.
#[no_mangle]
extern "C" fn write_stream(handle: usize, stream: f64, length: usize, is_last: u32) -> f64 {
    with_connection(handle, |connection, buffer| {
        let mut sender = connection.send_stream(id(stream));
        let mut taken = 0;
        // Write until it blocks. Only then does quinn promise a `Writable` event.
        while taken < length {
            match sender.write(&buffer[taken..length]) {
                Ok(count) => taken += count,
                Err(WriteError::Blocked) => return taken as f64,
                Err(_) => return NONE,
            }
        }
        if is_last != 0 && sender.finish().is_err() {
            return NONE;
        }
        taken as f64
    })
}

/// Does nothing if the direction has already ended.
#[no_mangle]
extern "C" fn reset_stream(handle: usize, stream: f64, code: f64) {
    with_connection(handle, |connection, _| {
        let _ = connection.send_stream(id(stream)).reset(varint(code));
    })
}

/// Does nothing if the direction has already ended.
#[no_mangle]
extern "C" fn stop_stream(handle: usize, stream: f64, code: f64) {
    with_connection(handle, |connection, _| {
        let _ = connection.recv_stream(id(stream)).stop(varint(code));
    })
}
