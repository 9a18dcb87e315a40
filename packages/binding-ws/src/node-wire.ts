import type { Duplex } from 'node:stream';

import type { WebSocket } from 'ws';

import { textFrame, wsEncoder } from './text-frame.js';
import type { Wire, WireListener } from './wire.js';

interface NodeWireOptions {
  /** Returns the listener, which is created after its wire. */
  readonly listener: () => WireListener;
  /** Called if the peer breaks the WebSocket protocol or the size limit. `ws` then closes. */
  readonly onViolation: (code: 'too-large' | 'invalid-message') => void;
  /** Reports each change in `unfinished.bytes`, so the binding can keep a total. */
  readonly onUnfinished: (change: number) => void;
}

/** Size of a masked control frame without its payload (RFC 6455 §5.2). */
const CONTROL_HEADER_BYTES = 6;

/**
 * Wraps a `ws` WebSocket as a {@link Wire}, writing frames directly to its socket. With compression
 * off, `ws` writes its own control frames in one piece, so the two never interleave.
 *
 * `unfinished` counts the bytes received since the last complete message, excluding control frames
 * and the remainder of the chunk that completed it.
 */
export function nodeWire(
  ws: WebSocket,
  socket: Duplex,
  { listener, onViolation, onUnfinished }: NodeWireOptions,
): Wire {
  let unfinished: Wire['unfinished'];
  // What `ws` has found so far in the chunk that is being read.
  let hasCompletedMessage = false;
  let controlBytes = 0;
  const sent = (): void => listener().sent();
  const write = (frames: Uint8Array): void => {
    if (ws.readyState === ws.OPEN) socket.write(frames, sent);
  };
  const setUnfinished = (bytes: number): void => {
    const change = bytes - (unfinished?.bytes ?? 0);
    unfinished = bytes === 0 ? undefined : { bytes, since: unfinished?.since ?? performance.now() };
    onUnfinished(change);
  };

  ws.on('message', (data, isBinary) => {
    hasCompletedMessage = true;
    listener().receive(isBinary ? 'binary' : (data as Buffer));
  });
  for (const name of ['ping', 'pong'] as const) {
    ws.on(name, (data) => {
      controlBytes += CONTROL_HEADER_BYTES + data.length;
    });
  }
  // Runs after `ws` has emitted all the messages in this chunk.
  socket.on('data', (chunk: Uint8Array) => {
    const bytes = (unfinished?.bytes ?? 0) + chunk.length - controlBytes;
    if (!socket.destroyed) setUnfinished(hasCompletedMessage ? 0 : Math.max(0, bytes));
    hasCompletedMessage = false;
    controlBytes = 0;
    listener().alive();
    if (ws.readyState !== ws.OPEN) listener().receive('leaving');
  });
  ws.on('error', ({ code }: NodeJS.ErrnoException) => {
    if (code === 'WS_ERR_UNSUPPORTED_MESSAGE_LENGTH') onViolation('too-large');
    else if (code?.startsWith('WS_ERR_') === true) onViolation('invalid-message');
    listener().receive('leaving');
  });
  ws.on('close', () => {
    setUnfinished(0);
    listener().closed();
  });

  return {
    get buffered() {
      return socket.writableLength;
    },
    get unfinished() {
      return unfinished;
    },
    send: (text) => write(textFrame(text)),
    deliver: (batch) => write(batch.encoded(wsEncoder)),
    cork: () => socket.cork(),
    uncork: () => socket.uncork(),
    ping: () => ws.ping(),
    pause: () => ws.pause(),
    resume() {
      ws.resume();
      // Time spent paused doesn't count toward the message timeout.
      if (unfinished !== undefined) unfinished = { ...unfinished, since: performance.now() };
    },
    close: (code, reason) => ws.close(code, reason),
    destroy() {
      ws.terminate();
      setUnfinished(0);
    },
  };
}
