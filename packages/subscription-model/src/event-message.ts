// Converts between Events of AEP-0001 and messages of this draft. Marks such as C4 and S-O29 refer
// to spec/subscription-model.md.
import { type AepEvent, dedupeKey, parseEvent, type WireEvent } from '@aepkit/envelope';
import { defined } from '@aepkit/utils';

import { isControlType, type Message, MESSAGE_VERSION } from './message.js';
import { memberText, withMember } from './message-text.js';

/**
 * Converts an Event of AEP-0001 to a message of this draft.
 *
 * Renames `data` to `payload`, `time` to `created_at`, `session` to `session_id`, `run` to
 * `task_id`, and `cause` to `causation_id`. The new `id` includes the source, because Event ids are
 * only unique within a source (C4).
 *
 * Control types get the prefix `agent.`: `session.started` becomes `agent.session.started` (S-O29).
 * A hyphen in the type becomes `_`, and a segment that does not start with a letter gets an `x`.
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
 * Returns the JSON text of {@link eventToMessage}, without any loss. Large numbers stay exact, and
 * the extra member `aep_event` holds the whole Event with `null` for its `data`.
 */
export function encodeEventMessage({ event, json }: WireEvent): string {
  const fields = JSON.stringify({ ...eventToMessage(event), payload: undefined }).slice(0, -1);
  const data = memberText(json, 'data');
  const attributes = data === undefined ? json : withMember(json, 'data', 'null');
  return `${fields},"payload":${data ?? '{}'},"aep_event":${attributes}}`;
}

/**
 * Returns the Event in a message of {@link encodeEventMessage}, or `undefined` if it has none.
 *
 * @param text a valid message, such as `item.text` of a consumer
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
