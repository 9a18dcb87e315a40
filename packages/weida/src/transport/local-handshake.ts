import type { Socket } from 'node:net';

import { encodeLocalPreamble, GROUP_TOKEN_BYTES } from '@aepkit/weida-codec/local';

import type { LocalPeer } from './link.js';
import { detectFraming, type Framing, onPeerGone, toWire } from './socket-stream.js';

/** A client's open socket or pipe. Its owner must set `onBytes` in the same tick. */
export interface Connection {
  readonly socket: Socket;
  readonly identity: LocalPeer;
  /** Set if the transport has only this framing, because it has no half-close. */
  readonly framing?: 'chunks';
  onBytes?: (bytes: Buffer) => void;
}

export interface HandshakeResult {
  readonly token: Uint8Array;
  readonly framing: Framing;
  /** As much of the server's HELLO as has arrived. */
  readonly helloBytes: Uint8Array;
}

interface HandshakeOptions {
  readonly hello: Uint8Array;
  /** Used if the server waits for our HELLO before sending its own, as aepkit servers do. */
  readonly defaultFraming: Framing;
  /** Must take over the connection's `onBytes`. */
  readonly onEstablished: (result: HandshakeResult) => void;
  /** We sent `chunks` to a server that seems to need `plain`. Called at most once. */
  readonly onWrongFraming: () => void;
  /** The server hung up for any other reason, during or after the handshake. */
  readonly onDisconnect: () => void;
}

/** Reads the group token from a control connection, and sends HELLO in the server's framing. */
export function startHandshake(control: Connection, options: HandshakeOptions): void {
  const { socket } = control;
  const canHalfClose = control.framing === undefined;
  let state: 'pending' | 'established' | 'abandoned' = 'pending';
  let buffer = Buffer.alloc(0);
  let sentFraming: Framing | undefined;

  function abandon(): void {
    if (state !== 'pending') return;
    state = 'abandoned';
    options.onWrongFraming();
  }

  function onBytes(bytes: Buffer): void {
    buffer = Buffer.concat([buffer, bytes]);
    if (buffer.length < GROUP_TOKEN_BYTES) return;
    const token = buffer.subarray(0, GROUP_TOKEN_BYTES);
    const helloBytes = buffer.subarray(GROUP_TOKEN_BYTES);
    const serverFraming = helloBytes.length === 0 ? undefined : detectFraming(helloBytes);
    if (sentFraming === undefined) {
      sentFraming = control.framing ?? serverFraming ?? options.defaultFraming;
      // No FIN, although weida §2.2 asks for one: the Rust server would end the link (NOTE-20).
      socket.write(toWire(sentFraming, [options.hello], 'more'));
    }
    if (serverFraming === 'plain' && sentFraming === 'chunks') {
      abandon();
    } else if (serverFraming !== undefined) {
      state = 'established';
      options.onEstablished({ token, framing: serverFraming, helloBytes });
    }
  }

  function onHangUp(): void {
    // A plain server that reads our HELLO first hangs up when it sees chunks.
    if (canHalfClose && sentFraming === 'chunks' && state !== 'established') abandon();
    else options.onDisconnect();
  }

  control.onBytes = onBytes;
  onPeerGone(socket, () => canHalfClose && state === 'established', onHangUp);
  socket.write(encodeLocalPreamble({ role: 'control' }));
}
