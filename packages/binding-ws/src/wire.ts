// A wire is the socket of one connection, as the server uses it. It is not related to a
// `WireEvent`, which is an Event with its text.
import type { Duplex } from 'node:stream';

import type { CloseCode } from '@aepkit/envelope/wire';
import type { WebSocket } from 'ws';

/**
 * A message: UTF-8 text, or a binary message without its content. `leaving`: the peer has started
 * to close, or violated the WebSocket protocol.
 */
export type Message = Uint8Array | 'binary' | 'leaving';

/** Output of a connection. There is one per WebSocket, and tests replace it. */
export interface Wire {
  /** Writes complete frames. Ignored after the connection has ended. */
  write(bytes: Uint8Array): void;
  /** Collects further writes until {@link Wire.uncork} sends them together. */
  cork(): void;
  uncork(): void;
  /** Number of unsent bytes. */
  readonly buffered: number;
  /** Size of an incomplete message in bytes, and when it started. `undefined` if there is none. */
  readonly unfinished: { readonly bytes: number; readonly since: number } | undefined;
  /** Sends a ping of the WebSocket protocol. */
  ping(): void;
  /** Stops reading, so that the peer cannot send more. */
  pause(): void;
  /** Continues reading. */
  resume(): void;
  /** Starts the close handshake after everything that was written. */
  close(code: CloseCode, reason: string): void;
  /** Destroys the connection immediately. */
  destroy(): void;
}

/** Callbacks of a {@link Wire}. */
export interface WireListener {
  /** Data has arrived, even if it is only part of a message. */
  alive(): void;
  /** Some buffered bytes were sent. */
  sent(): void;
  /** The connection has ended. This is the last call. */
  gone(): void;

  receive(message: Message): void;
}

/** Options of {@link nodeWire}. */
interface NodeWireOptions {
  /** Returns the listener, which is created after its wire. */
  readonly listener: () => WireListener;
  /** Called if the peer breaks the WebSocket protocol or the size limit. `ws` then closes. */
  readonly onViolation: (code: 'too-large' | 'invalid-message') => void;
  /** Receives every change of the size in `unfinished`, for a sum over all connections. */
  readonly onUnfinished: (change: number) => void;
}

/** Size of a masked control frame without its payload (RFC 6455 §5.2). */
const CONTROL_HEADER_BYTES = 6;

/**
 * Wraps a WebSocket of `ws` as a {@link Wire}. Frames are written directly to the socket. Without
 * compression, `ws` also writes its control frames there in one piece, so frames never mix.
 *
 * The size in `unfinished` is the number of bytes received since the last complete message, without
 * control frames. If a chunk completes a message, the rest of this chunk is not counted.
 */
export function nodeWire(
  ws: WebSocket,
  socket: Duplex,
  { listener, onViolation, onUnfinished }: NodeWireOptions,
): Wire {
  let unfinished: Wire['unfinished'];
  /** Bytes of the current chunk that do not count. */
  let finishedBytes = 0;
  const sent = (): void => listener().sent();
  const setUnfinished = (bytes: number): void => {
    const change = bytes - (unfinished?.bytes ?? 0);
    unfinished = bytes === 0 ? undefined : { bytes, since: unfinished?.since ?? performance.now() };
    onUnfinished(change);
  };

  ws.on('message', (data, isBinary) => {
    // With Infinity, the `data` listener below computes 0 unfinished bytes for this chunk.
    finishedBytes = Infinity;
    listener().receive(isBinary ? 'binary' : (data as Buffer));
  });
  for (const name of ['ping', 'pong'] as const) {
    ws.on(name, (data) => {
      finishedBytes += CONTROL_HEADER_BYTES + data.length;
    });
  }
  // Runs after the listener of `ws`, when all messages of the chunk are complete.
  socket.on('data', (chunk: Uint8Array) => {
    if (!socket.destroyed) {
      setUnfinished(Math.max(0, (unfinished?.bytes ?? 0) + chunk.length - finishedBytes));
    }
    finishedBytes = 0;
    listener().alive();
    if (ws.readyState !== ws.OPEN) listener().receive('leaving');
  });
  ws.on('error', ({ code = '' }: NodeJS.ErrnoException) => {
    if (code === 'WS_ERR_UNSUPPORTED_MESSAGE_LENGTH') onViolation('too-large');
    else if (code.startsWith('WS_ERR_')) onViolation('invalid-message');
    listener().receive('leaving');
  });
  ws.on('close', () => {
    setUnfinished(0);
    listener().gone();
  });

  return {
    get buffered() {
      return socket.writableLength;
    },
    get unfinished() {
      return unfinished;
    },
    write(bytes) {
      if (ws.readyState === ws.OPEN) socket.write(bytes, sent);
    },
    cork: () => socket.cork(),
    uncork: () => socket.uncork(),
    ping: () => ws.ping(),
    pause: () => ws.pause(),
    resume() {
      ws.resume();
      // The time in which we did not read does not count.
      if (unfinished !== undefined) unfinished = { ...unfinished, since: performance.now() };
    },
    close: (code, reason) => ws.close(code, reason),
    destroy() {
      ws.terminate();
      setUnfinished(0);
    },
  };
}
