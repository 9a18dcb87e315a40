// Options, session states, envelopes and heartbeats shared by producers and consumers.
import { createId, type JsonValue } from '@aepkit/envelope';
import {
  after,
  backgroundTimers,
  checkInteger,
  checkLimit,
  defined,
  MAX_TIMER_MS,
  own,
  ownString,
} from '@aepkit/utils';

import { MessageError, type WireError, wireError } from './errors.js';
import { DEFAULT_MAX_MESSAGE_BYTES, type Message, parseMessage, type Version } from './message.js';

/** Options shared by producers and consumers. */
export interface PeerOptions {
  /** The `source` to set on outgoing messages, such as `memory:main`. */
  readonly source: string;
  /**
   * Heartbeat interval in milliseconds, used if the peer wants heartbeats too. 0 disables them,
   * although a consumer still sends them to a producer that asks.
   *
   * @defaultValue 0
   */
  readonly heartbeatMs?: number;
  /**
   * Maximum message size in bytes.
   *
   * @defaultValue 1 MiB, plus 64 KiB on consumers for the fields that a producer adds
   */
  readonly maxMessageBytes?: number;
}

/** @param defaultBytes the default for `maxMessageBytes` */
export function resolvePeerOptions(
  options: PeerOptions,
  defaultBytes: number = DEFAULT_MAX_MESSAGE_BYTES,
): Required<PeerOptions> {
  const { source } = options;
  if (typeof source !== 'string' || source === '') {
    throw new TypeError('source must be a non-empty string');
  }
  const heartbeatMs = checkInteger('heartbeatMs', options.heartbeatMs ?? 0);
  const maxMessageBytes = checkLimit('maxMessageBytes', options.maxMessageBytes ?? defaultBytes);
  return { source, heartbeatMs, maxMessageBytes };
}

/** State of a session (C2). `closed` and `error` are final. */
export type SessionState = 'opened' | 'ready' | 'closed' | 'error';

export function isFinal(state: SessionState): boolean {
  return state === 'closed' || state === 'error';
}

/** A message before the sender's envelope fields are added. */
export interface Outgoing {
  /** Generated if omitted. */
  readonly id?: string;
  readonly type: string;
  readonly payload: JsonValue;
  readonly target?: string | undefined;
  readonly session_id?: string | undefined;
  readonly correlation_id?: string | undefined;
  readonly causation_id?: string | undefined;
}

export const createMessageId = (): string => `evt_${createId()}`;

/** Fills in the envelope (C1). Undefined fields are left for `JSON.stringify` to omit. */
export function createMessage(
  { source }: PeerOptions,
  version: Version,
  outgoing: Outgoing,
): Version & Pick<Message, 'id' | 'source' | 'created_at'> & Outgoing {
  const fields = { id: createMessageId(), source, created_at: new Date().toISOString() };
  // This runs for each acknowledgement, and V8 is slow to add members after a spread.
  return Object.assign({}, version, fields, outgoing);
}

/**
 * Returns an `event.rejected` (C4). `id` names the rejected message, if it was readable. Even in a
 * rejection, the draft calls it `acknowledged_event_id`.
 */
export function rejectionMessage(id: string | undefined, error: WireError): Outgoing {
  return {
    type: 'event.rejected',
    payload: defined({ acknowledged_event_id: id, error: { ...error } }),
    causation_id: id,
  };
}

/** Returns the id of the message that an `event.acknowledged` or `event.rejected` answers (C4). */
export function answeredId({ payload, causation_id }: Message): string | undefined {
  return ownString(payload, 'acknowledged_event_id') ?? causation_id;
}

/** Received data: the text or bytes of one message, or a description of a transport error. */
export type Incoming = string | Uint8Array | { readonly bad: string };

/** Returns a parse error instead of throwing it, because the caller has to respond to it. */
export function parseIncoming(
  input: string | Uint8Array,
  options: PeerOptions,
): Message | MessageError {
  try {
    return parseMessage(input, options);
  } catch (error) {
    if (error instanceof MessageError) return error;
    throw error;
  }
}

/** The session times out after this many consecutive missed heartbeats (C2). */
const MISSED_HEARTBEATS = 3;

/** An unref'd timer that supports delays beyond `setTimeout`'s limit. Returns a cancel function. */
export function schedule(ms: number, callback: () => void): () => void {
  if (ms <= MAX_TIMER_MS || ms === Infinity) return after(backgroundTimers, ms, callback);
  let cancel = after(backgroundTimers, MAX_TIMER_MS, () => {
    cancel = schedule(ms - MAX_TIMER_MS, callback);
  });
  return () => cancel();
}

/** Returns the peer's heartbeat interval in milliseconds, or 0 for none (C2). */
export function peerHeartbeatMs(payload: JsonValue): number {
  const peerIntervalMs = own(own(payload, 'capabilities'), 'heartbeat_interval_ms');
  return typeof peerIntervalMs === 'number' && Number.isFinite(peerIntervalMs) && peerIntervalMs > 0
    ? peerIntervalMs
    : 0;
}

/** Returns the longer of the two sides' intervals, or 0 if either has none (C2). */
export function negotiateHeartbeatMs(localIntervalMs: number, payload: JsonValue): number {
  const peerIntervalMs = peerHeartbeatMs(payload);
  return localIntervalMs > 0 && peerIntervalMs > 0 ? Math.max(localIntervalMs, peerIntervalMs) : 0;
}

export interface Heartbeat {
  /** Resets the timeout. Call it for every message from the peer. */
  resetTimeout(): void;
  stop(): void;
}

/**
 * Calls `send` after each interval, and `onTimeout` if the peer has missed three of its own (C2).
 */
export function startHeartbeat(
  intervalMs: number,
  send: () => void,
  onTimeout: (error: WireError) => void,
  peerIntervalMs: number = intervalMs,
): Heartbeat {
  const startTimeout = (): (() => void) =>
    schedule(peerIntervalMs * MISSED_HEARTBEATS, () =>
      onTimeout(wireError('session_timeout', 'missed three heartbeats')),
    );
  const beat = (): void => {
    cancelBeat = schedule(intervalMs, beat);
    send();
  };
  let cancelBeat = schedule(intervalMs, beat);
  let cancelTimeout = startTimeout();
  return {
    resetTimeout() {
      cancelTimeout();
      cancelTimeout = startTimeout();
    },
    stop() {
      cancelBeat();
      cancelTimeout();
    },
  };
}
