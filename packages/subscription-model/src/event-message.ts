// Converts between AEP-0001 Events and subscription model messages.
import { type AepEvent, dedupeKey, parseEvent, type WireEvent } from '@aepkit/envelope';
import { CATEGORIES, isEventType, isSource } from '@aepkit/envelope/internal';
import { defined } from '@aepkit/utils';

import { type Filter, valuesOf } from './filter.js';
import { isControlType, type Message, MESSAGE_VERSION } from './message.js';
import { memberTexts, withMember } from './message-text.js';

/**
 * Converts an AEP-0001 Event to a subscription model message.
 *
 * - `data` becomes `payload`, `time` becomes `created_at`, `session` becomes `session_id`, `run`
 *   becomes `task_id`, and `cause` becomes `causation_id`.
 * - The extension attributes `target`, `topic` and `conversationid` become `target`, `topic` and
 *   `conversation_id`, with numbers and booleans as strings (S-O38).
 * - `id` includes the source, because Event ids are only unique per source (C4).
 * - Types that clash with control types are prefixed, as in `agent.session.started` (S-O29).
 * - Hyphens in the type become `_`, and a segment that doesn't start with a letter is prefixed with
 *   `x`.
 */
export function eventToMessage(event: AepEvent): Message {
  return {
    aep_version: MESSAGE_VERSION,
    id: dedupeKey(event),
    type: toMessageType(event.type),
    source: event.source,
    created_at: event.time,
    payload: event.data ?? {},
    ...defined({
      target: toText(event.target),
      topic: toText(event.topic),
      session_id: event.session,
      conversation_id: toText(event.conversationid),
      task_id: event.run,
      causation_id: event.cause,
    }),
  };
}

/** Also converts a type pattern, whose wildcards stay as they are. */
function toMessageType(eventType: string): string {
  const type = eventType.replaceAll('-', '_').replaceAll(/\.(?![a-z*])/g, '.x');
  return isControlType(type) ? `agent.${type}` : type;
}

function toText(extension: AepEvent[string]): string | undefined {
  return extension === undefined || typeof extension === 'object' ? undefined : String(extension);
}

/**
 * The `canMatch` option for a producer whose messages all come from {@link eventToMessage}. Returns
 * a reason if no Event can match the filter, or if it names Events by a type that they lose in the
 * conversion without also covering the new type (S-O39).
 */
export function canMatchEvents(filter: Filter): true | string {
  const eventPatterns = valuesOf(filter, 'types')?.filter(fitsEventType);
  if (eventPatterns?.length === 0) {
    return `types can never match, because this producer only has AEP Events. Their types are x.{vendor}.{category}.{rest}, or start with one of ${CATEGORIES.join(', ')}`;
  }
  const types = filter.clauses.find(({ field }) => field === 'types');
  const isCovered = (type: string): boolean =>
    types?.values.has(type) === true || types?.patterns.some((each) => each.matches(type)) === true;
  const renamed = eventPatterns?.find((pattern) => !isCovered(toMessageType(pattern)));
  if (renamed !== undefined) {
    return `Events of the type ${renamed} are delivered as ${toMessageType(renamed)}, so use that in types`;
  }
  if (valuesOf(filter, 'source')?.some(isSource) === false) {
    return "source can never match, because an Event's source is a URI, such as aep://laptop/agent/demo/session/s1";
  }
  return true;
}

/** Tries the pattern with the most permissive value for each wildcard. */
function fitsEventType(pattern: string): boolean {
  return isEventType(pattern.replace(/\*$/, '*.a.a').replaceAll('*', 'tool'));
}

/**
 * Like {@link eventToMessage}, but returns lossless JSON text. Large numbers stay exact, and an
 * extra `aep_event` field holds the original Event, with its `data` set to `null`.
 */
export function encodeEventMessage({ event, json }: WireEvent): string {
  const fields = JSON.stringify({ ...eventToMessage(event), payload: undefined }).slice(0, -1);
  const [data] = memberTexts(json, 'data');
  const attributes = data === undefined ? json : withMember(json, 'data', 'null');
  return `${fields},"payload":${data ?? '{}'},"aep_event":${attributes}}`;
}

/**
 * Returns the AEP Event in a message from a collector or relay, or `undefined` if there's none.
 *
 * @param text a valid message, such as a consumer's `item.text`
 * @throws EnvelopeError if the Event is invalid
 */
export function decodeEventMessage(text: string): WireEvent | undefined {
  const [attributes, payload = '{}'] = memberTexts(text, 'aep_event', 'payload');
  if (attributes?.startsWith('{') !== true) return undefined;
  const json = withMember(attributes, 'data', payload, { canAppend: false });
  return parseEvent(json, { maxBytes: Infinity });
}
