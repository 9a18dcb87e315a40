// Shared parts of producers and consumers: options, states of a session, the envelope of their
// messages, and heartbeats. Marks such as §3, C2 and S-O15 refer to spec/subscription-model.md, a
// separate AEP draft with its own message format.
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

/** Options of both producers and consumers. */
export interface PeerOptions {
  /** `source` of the messages of this side, for example `memory:main`. */
  readonly source: string;
  /**
   * Heartbeat interval in milliseconds. They are only sent if the other side wants them too.
   * Default: 0, for none. A consumer still sends them to a producer that asks for them.
   */
  readonly heartbeatIntervalMs?: number;
  /**
   * Maximum size of a message in bytes. Default: 1 MiB. Consumers allow an extra 64 KiB by default,
   * for fields that a producer adds.
   */
  readonly maxMessageBytes?: number;
}

/**
 * Adds defaults. `defaultBytes` is that of `maxMessageBytes`. Throws RangeError or TypeError.
 */
export function resolvePeerOptions(
  options: PeerOptions,
  defaultBytes: number = DEFAULT_MAX_MESSAGE_BYTES,
): Required<PeerOptions> {
  const { source } = options;
  if (typeof source !== 'string' || source === '') {
    throw new TypeError('source must be a string that is not empty');
  }
  const heartbeatIntervalMs = checkInteger('heartbeatIntervalMs', options.heartbeatIntervalMs ?? 0);
  const maxMessageBytes = checkLimit('maxMessageBytes', options.maxMessageBytes ?? defaultBytes);
  return { source, heartbeatIntervalMs, maxMessageBytes };
}

/** State of a session (C2). `closed` and `error` are final. */
export type SessionState = 'opened' | 'ready' | 'closed' | 'error';

/** Returns whether a session has ended. */
export function isFinal(state: SessionState): boolean {
  return state === 'closed' || state === 'error';
}

/** Content of a message. The other fields depend on the sender. */
export interface Outgoing {
  /** Default: a new id. */
  readonly id?: string;
  readonly type: string;
  readonly payload: JsonValue;
  readonly target?: string | undefined;
  readonly session_id?: string | undefined;
  readonly correlation_id?: string | undefined;
  readonly causation_id?: string | undefined;
}

/** Creates an id for a message. */
export const createMessageId = (): string => `evt_${createId()}`;

/**
 * Creates a message with a new id and the current time (C1), for `JSON.stringify`, which omits
 * undefined fields.
 */
export function createMessage(
  { source }: PeerOptions,
  version: Version,
  outgoing: Outgoing,
): Version & Pick<Message, 'id' | 'source' | 'created_at'> & Outgoing {
  return {
    ...version,
    id: createMessageId(),
    source,
    created_at: new Date().toISOString(),
    ...outgoing,
  };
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

/**
 * Parses what the peer has sent. Returns the error of an invalid message, because it must be
 * answered and not thrown.
 */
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

/** Number of consecutive heartbeats that may be missing (C2). */
const MISSED_HEARTBEATS = 3;

/**
 * Calls back after a delay, which may be longer than one timer can count. Returns a function that
 * cancels. Does not keep the process alive: the transport decides that.
 */
export function schedule(ms: number, callback: () => void): () => void {
  if (ms <= MAX_TIMER_MS || ms === Infinity) return after(backgroundTimers, ms, callback);
  let cancel = after(backgroundTimers, MAX_TIMER_MS, () => {
    cancel = schedule(ms - MAX_TIMER_MS, callback);
  });
  return () => cancel();
}

/** Returns the heartbeat interval in the payload of a peer in milliseconds, or 0 for none (C2). */
export function statedHeartbeat(payload: JsonValue): number {
  const theirs = own(own(payload, 'capabilities'), 'heartbeat_interval_ms');
  return typeof theirs === 'number' && Number.isFinite(theirs) && theirs > 0 ? theirs : 0;
}

/**
 * Returns the slower of our heartbeat interval and the one in the payload of a peer, or 0 if one
 * side has none (C2).
 */
export function agreedHeartbeat(ours: number, payload: JsonValue): number {
  const theirs = statedHeartbeat(payload);
  return ours > 0 && theirs > 0 ? Math.max(ours, theirs) : 0;
}

/** The heartbeats of a session. */
export interface Heartbeat {
  /** Reports a sign of life. */
  heard(): void;
  stop(): void;
}

/**
 * Calls `send` after each interval, and `onSilence` if the peer has missed three of its own (C2).
 */
export function startHeartbeat(
  intervalMs: number,
  send: () => void,
  onSilence: (error: WireError) => void,
  peerIntervalMs: number = intervalMs,
): Heartbeat {
  const watch = (): (() => void) =>
    schedule(peerIntervalMs * MISSED_HEARTBEATS, () =>
      onSilence(wireError('session_timeout', 'three heartbeats are missing')),
    );
  const beat = (): void => {
    stopBeating = schedule(intervalMs, beat);
    send();
  };
  let stopBeating = schedule(intervalMs, beat);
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
