// Converts between AEP-0001 Events and subscription model messages.
import { type AepEvent, dedupeKey, parseEvent, type WireEvent } from '@aepkit/envelope';
import { defined } from '@aepkit/utils';

import { isControlType, type Message, MESSAGE_VERSION } from './message.js';
import { memberText, withMember } from './message-text.js';

/**
 * Converts an AEP-0001 Event to a subscription model message.
 *
 * - `data` becomes `payload`, `time` becomes `created_at`, `session` becomes `session_id`, `run`
 *   becomes `task_id`, and `cause` becomes `causation_id`.
 * - `id` includes the source, because Event ids are only unique per source (C4).
 * - Types that clash with control types are prefixed, as in `agent.session.started` (S-O29).
 * - Hyphens in the type become `_`, and a segment that doesn't start with a letter is prefixed with
 *   `x`.
 */
export function eventToMessage(event: AepEvent): Message {
  const type = event.type.replaceAll('-', '_').replaceAll(/\.(?![a-z])/g, '.x');
  return {
    aep_version: MESSAGE_VERSION,
    id: dedupeKey(event),
    type: isControlType(type) ? `agent.${type}` : type,
    source: event.source,
    created_at: event.time,
    payload: event.data ?? {},
    ...defined({ session_id: event.session, task_id: event.run, causation_id: event.cause }),
  };
}

/**
 * Like {@link eventToMessage}, but returns lossless JSON text. Large numbers stay exact, and an
 * extra `aep_event` field holds the original Event, with its `data` set to `null`.
 */
export function encodeEventMessage({ event, json }: WireEvent): string {
  const fields = JSON.stringify({ ...eventToMessage(event), payload: undefined }).slice(0, -1);
  const data = memberText(json, 'data');
  const attributes = data === undefined ? json : withMember(json, 'data', 'null');
  return `${fields},"payload":${data ?? '{}'},"aep_event":${attributes}}`;
}

/**
 * Reverses {@link encodeEventMessage}. Returns `undefined` if the message doesn't contain an Event.
 *
 * @param text a valid message, such as a consumer's `item.text`
 * @throws EnvelopeError if the Event is invalid
 */
export function decodeEventMessage(text: string): WireEvent | undefined {
  const attributes = memberText(text, 'aep_event');
  if (attributes?.startsWith('{') !== true) return undefined;
  const json =
    memberText(attributes, 'data') === undefined
      ? attributes
      : withMember(attributes, 'data', memberText(text, 'payload') ?? '{}');
  return parseEvent(json, { maxBytes: Infinity });
}
