import { after, backgroundTimers, ignoreErrors } from '@aepkit/utils';

import { CLOSE_CODES } from './frame.js';
import { eventText } from './server-frames.js';
import type { Wire, WireListener } from './wire.js';

/** A standard WebSocket doesn't say when its buffer has shrunk, so we poll. */
const POLL_INTERVAL_MS = 25;
/** What a socket that can't be paused may receive while we'd like it to be. */
const MAX_OVERRUN_BYTES = 16_777_216;
const OPEN = 1;

/** An open server-side WebSocket, such as one from `ws`, Deno or workerd. */
export interface AcceptedSocket {
  readonly readyState: number;
  readonly bufferedAmount?: number;
  send(text: string): void;
  close(code?: number, reason?: string): void;
  addEventListener(type: 'message', listener: (event: { readonly data: unknown }) => void): void;
  addEventListener(type: 'close' | 'error', listener: () => void): void;
  /** Without `pause`, a peer that sends faster than you store is disconnected. */
  pause?(): void;
  resume?(): void;
  ping?(): void;
  on?(name: 'pong', listener: () => void): unknown;
  terminate?(): void;
}

/** Wraps any WebSocket as a {@link Wire}, using only its public interface. */
export function standardWire(
  socket: AcceptedSocket,
  maxMessageBytes: number,
  listener: () => WireListener,
): Wire {
  /** Bytes received since `pause`, or undefined while we're reading. */
  let overrunBytes: number | undefined;
  let cancelPoll: (() => void) | undefined;
  let isLeaving = false;
  let isDraining = false;
  const buffered = (): number => socket.bufferedAmount ?? 0;

  function poll(): void {
    if (cancelPoll !== undefined || buffered() === 0 || socket.readyState !== OPEN) return;
    cancelPoll = after(backgroundTimers, POLL_INTERVAL_MS, () => {
      cancelPoll = undefined;
      listener().sent();
      poll();
    });
  }

  function leave(): void {
    if (!isLeaving) listener().receive('leaving');
    isLeaving = true;
  }

  function send(text: string): void {
    // No event announces the peer's close frame, and the peer can put off `close` for long.
    if (socket.readyState === OPEN) socket.send(text);
    else leave();
    poll();
  }

  function close(code: number, reason: string): void {
    isDraining = code === CLOSE_CODES.shutdown;
    try {
      socket.close(code, reason);
    } catch {
      // Some runtimes only allow 1000 and application codes here.
      ignoreErrors(() => socket.close());
    }
  }

  function hangUp(code: number, reason: string): void {
    close(code, reason);
    leave();
  }

  function receive(bytes: Uint8Array): void {
    if (overrunBytes !== undefined && socket.pause === undefined) overrunBytes += bytes.length;
    if (bytes.length > maxMessageBytes) hangUp(CLOSE_CODES.tooLarge, 'too-large');
    else if ((overrunBytes ?? 0) > MAX_OVERRUN_BYTES) hangUp(CLOSE_CODES.overload, 'unavailable');
    else listener().receive(bytes);
  }

  function closed(): void {
    cancelPoll?.();
    listener().closed();
  }

  socket.addEventListener('message', ({ data }) => {
    if (socket.readyState !== OPEN && !isDraining) return;
    listener().alive();
    if (typeof data === 'string') receive(Buffer.from(data));
    else listener().receive('binary');
  });
  socket.on?.('pong', () => listener().alive());
  socket.addEventListener('error', leave);
  socket.addEventListener('close', closed);
  if (socket.readyState > OPEN) queueMicrotask(closed);

  return {
    get buffered() {
      return buffered();
    },
    unfinished: undefined,
    send,
    deliver({ deliveries }) {
      for (const { wire } of deliveries) send(eventText(wire));
    },
    cork: () => undefined,
    uncork: () => undefined,
    ping: () => socket.ping?.(),
    pause() {
      overrunBytes = 0;
      socket.pause?.();
    },
    resume() {
      overrunBytes = undefined;
      socket.resume?.();
    },
    close,
    destroy() {
      socket.terminate?.();
      closed();
    },
  };
}
