import { createIdFactory, type JsonValue } from '@aepkit/envelope';
import { after, backgroundTimers, checkInteger, checkLimit, defined, MAX_TIMER_MS, own, type Timers } from '@aepkit/envelope/internal';

import { MessageError, wireError, type WireError } from './errors.js';
import { DEFAULT_MAX_MESSAGE_BYTES, type Message, MESSAGE_VERSION, parseMessage } from './message.js';

// Shared parts of producers and consumers: options, timers, heartbeats, states of a session, and the envelope of their messages.

/** Number of consecutive heartbeats that may be missing (C2). */
const MISSED_HEARTBEATS = 3;

/** Options of both producers and consumers. */
export interface PeerOptions {
  /** `source` of the messages of this side, for example `memory:main`. */
  readonly source: string;
  /** Time between heartbeats in milliseconds. They are only sent if the other side wants them too. Default: 0, which turns them off. */
  readonly heartbeatIntervalMs?: number;
  /** Maximum size of a message in bytes. Default: 1 MiB. A consumer accepts 64 KiB more, for fields that a producer adds. */
  readonly maxMessageBytes?: number;
  /** Clock in milliseconds since 1970. Default: `Date.now`. */
  readonly now?: () => number;
  /** Creates ids of messages and, with the prefix `sess_`, of sessions. Default: `evt_` and a ULID (C1). */
  readonly createId?: () => string;
  /** Default: the global timers, which do not keep the process alive. */
  readonly timers?: Timers;
}

/** Adds defaults. Throws RangeError or TypeError. */
export function resolvePeerOptions(options: PeerOptions, addedBytes = 0): Required<PeerOptions> {
  const { source, now = Date.now, timers = backgroundTimers } = options;
  if (typeof source !== 'string' || source === '') throw new TypeError('source must be a string that is not empty');
  const nextId = createIdFactory({ now });
  const heartbeatIntervalMs = checkInteger('heartbeatIntervalMs', options.heartbeatIntervalMs ?? 0);
  const maxMessageBytes = checkLimit('maxMessageBytes', options.maxMessageBytes ?? DEFAULT_MAX_MESSAGE_BYTES + addedBytes);
  return { source, heartbeatIntervalMs, maxMessageBytes, now, timers, createId: options.createId ?? (() => `evt_${nextId()}`) };
}

/** Calls back after a delay, which may be longer than one timer can count. Returns a function that cancels. */
export function schedule(timers: Timers, ms: number, callback: () => void): () => void {
  if (ms <= MAX_TIMER_MS || ms === Infinity) return after(timers, ms, callback);
  let cancel = after(timers, MAX_TIMER_MS, () => (cancel = schedule(timers, ms - MAX_TIMER_MS, callback)));
  return () => cancel();
}

/** Returns the slower of our heartbeat interval and the one in the payload of a peer, or 0 if one side has none (C2). */
export function agreedHeartbeat(ours: number, payload: JsonValue): number {
  const theirs = own(own(payload, 'capabilities'), 'heartbeat_interval_ms');
  return ours > 0 && typeof theirs === 'number' && Number.isFinite(theirs) && theirs > 0 ? Math.max(ours, theirs) : 0;
}

/** The heartbeats of a session. */
export interface Heartbeat {
  /** Reports a sign of life. */
  heard(): void;
  stop(): void;
}

/** Calls `send` after each interval, and `onSilence` if the peer was silent for three of them (C2). */
export function startHeartbeat(timers: Timers, intervalMs: number, send: () => void, onSilence: (error: WireError) => void): Heartbeat {
  const watch = (): (() => void) => schedule(timers, intervalMs * MISSED_HEARTBEATS, () => onSilence(wireError('session_timeout', 'three heartbeats are missing')));
  const beat = (): void => {
    stopBeating = schedule(timers, intervalMs, beat);
    send();
  };
  let stopBeating = schedule(timers, intervalMs, beat);
  let stopWatching = watch();
  return {
    heard() {
      stopWatching();
      stopWatching = watch();
    },
    stop() {
      stopBeating();
      stopWatching();
    },
  };
}

/** State of a session (C2). `closed` and `error` are final. */
export type SessionState = 'opened' | 'ready' | 'closed' | 'error';

/** Returns whether a session has ended. */
export function isFinal(state: SessionState): boolean {
  return state === 'closed' || state === 'error';
}

/** Content of a message. The other fields depend on the sender. */
export interface Outgoing {
  readonly type: string;
  readonly payload: JsonValue;
  readonly target?: string | undefined;
  readonly session_id?: string | undefined;
  readonly correlation_id?: string | undefined;
  readonly causation_id?: string | undefined;
}

/** Creates a message with the source, ids and clock of one side (C1). */
export function createMessage({ source, createId, now }: Required<PeerOptions>, { type, payload, ...fields }: Outgoing): Message {
  return { aep_version: MESSAGE_VERSION, id: createId(), type, source, created_at: timeOf(now()), ...defined(fields), payload };
}

/** Returns an `event.rejected` (C4), without id if that could not be read. */
export function rejectionMessage(id: string | undefined, error: WireError): Outgoing {
  const payload = { ...(id === undefined ? {} : { acknowledged_event_id: id }), error: { ...error } };
  return { type: 'event.rejected', payload, causation_id: id };
}

/** Returns a time in milliseconds in RFC 3339 format. */
export function timeOf(ms: number): string {
  return new Date(ms).toISOString();
}

/** Received data: the text or bytes of one message, or a description of a transport error. */
export type Incoming = string | Uint8Array | { readonly bad: string };

/** Parses what the peer has sent. Returns the error of an invalid message, because it must be answered and not thrown. */
export function parseIncoming(input: string | Uint8Array, options: PeerOptions): Message | MessageError {
  try {
    return parseMessage(input, options);
  } catch (error) {
    if (error instanceof MessageError) return error;
    throw error;
  }
}
