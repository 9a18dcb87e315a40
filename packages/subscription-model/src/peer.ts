// Shared parts of producers and consumers: options, states of a session, and the envelope of their messages.
import { createId, type JsonValue } from '@aepkit/envelope';
import { checkInteger, checkLimit, defined } from '@aepkit/envelope/internal';

import { MessageError, type WireError } from './errors.js';
import { DEFAULT_MAX_MESSAGE_BYTES, type Message, MESSAGE_VERSION, parseMessage } from './message.js';

/** Options of both producers and consumers. */
export interface PeerOptions {
  /** `source` of the messages of this side, for example `memory:main`. */
  readonly source: string;
  /** Time between heartbeats in milliseconds. They are only sent if the other side wants them too. Default: 0, which turns them off. */
  readonly heartbeatIntervalMs?: number;
  /** Maximum size of a message in bytes. Default: 1 MiB. A consumer accepts 64 KiB more, for fields that a producer adds. */
  readonly maxMessageBytes?: number;
}

/** Adds defaults. Throws RangeError or TypeError. */
export function resolvePeerOptions(options: PeerOptions, addedBytes = 0): Required<PeerOptions> {
  const { source } = options;
  if (typeof source !== 'string' || source === '') throw new TypeError('source must be a string that is not empty');
  const heartbeatIntervalMs = checkInteger('heartbeatIntervalMs', options.heartbeatIntervalMs ?? 0);
  const maxMessageBytes = checkLimit('maxMessageBytes', options.maxMessageBytes ?? DEFAULT_MAX_MESSAGE_BYTES + addedBytes);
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
  readonly type: string;
  readonly payload: JsonValue;
  readonly target?: string | undefined;
  readonly session_id?: string | undefined;
  readonly correlation_id?: string | undefined;
  readonly causation_id?: string | undefined;
}

/** Creates a message with a new id and the current time (C1), for `JSON.stringify`, which omits undefined fields. */
export function createMessage({ source }: PeerOptions, outgoing: Outgoing): Pick<Message, 'aep_version' | 'id' | 'source' | 'created_at'> & Outgoing {
  return { aep_version: MESSAGE_VERSION, id: `evt_${createId()}`, source, created_at: new Date().toISOString(), ...outgoing };
}

/** Returns an `event.rejected` (C4), without id if that could not be read. */
export function rejectionMessage(id: string | undefined, error: WireError): Outgoing {
  return { type: 'event.rejected', payload: defined({ acknowledged_event_id: id, error: { ...error } }), causation_id: id };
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
