// What writers take from their callers. An item holds its Event twice, and writers send `json`, so
// an item whose `event` was redacted would still leak. Letting `event` win would leak for those who
// redact the text instead, so we refuse.
import { ignoreErrors, isObject } from '@aepkit/utils';

import { EnvelopeError } from './errors.js';
import { isWireEvent, type WireEvent } from './event.js';
import type { OutgoingEvent } from './event-input.js';
import { oneLine, parseEvent, parseStored } from './parse-event.js';
import type { ParseOptions } from './parse-json.js';
import { hasStoredText, SealedEvent } from './sealed-event.js';
import { envelopeIssue } from './validate-event.js';
import { wireEvent } from './wire-event.js';

/** Each writer has its own limits. */
const UNLIMITED = { maxBytes: Infinity, maxDepth: Infinity };

/**
 * Validates an Event, its JSON or a `WireEvent`. A `WireEvent` is returned as it is, and `options`
 * don't apply to it.
 *
 * @throws {@link EnvelopeError} if the Event is invalid
 * @throws TypeError if an item's `event` and `json` disagree
 */
export function toWireEvent(input: OutgoingEvent, options?: ParseOptions): WireEvent {
  if (SealedEvent.isIntact(input)) {
    // Without a head, a log's text may be anything. Parsing it reports the damage.
    if (input.head === undefined) SealedEvent.attributesOf(input);
    return input;
  }
  if (typeof input === 'string') return parseEvent(input, options);
  if (Array.isArray(input)) throw new TypeError('pass one Event here, instead of a list');
  if (!isWireEvent(input)) return wireEvent(input, options);
  if ('data' in input) throw new TypeError('an item has no data. Pass { ...item.event, data }');
  if (isConsistent(input)) return input;
  throw new TypeError(
    "this item's event and json disagree. Instead of the item, pass only the one that you changed, such as { ...item.event, data }",
  );
}

/** Like {@link toWireEvent}, for one Event or a list. It adds `index` to an `EnvelopeError`. */
export function toWireEvents(input: unknown, options?: ParseOptions): readonly WireEvent[] {
  const list = (Array.isArray(input) ? input : [input]) as OutgoingEvent[];
  return list.map((event, index) => {
    try {
      return toWireEvent(event, options);
    } catch (error) {
      throw error instanceof EnvelopeError ? Object.assign(error, { index }) : error;
    }
  });
}

/** @throws {@link EnvelopeError} if the text isn't a valid Event, as in a pair built by hand */
function isConsistent(item: WireEvent): boolean {
  const { event, json, received } = item;
  if (received !== undefined && oneLine(received) !== json) return false;
  const isStored = hasStoredText(item);
  // Fast path: `JSON.stringify` writes no duplicate members, so only the envelope can be wrong.
  const isSameText = ignoreErrors(() => JSON.stringify(event)) === json;
  const isSound = isSameText && (isStored || envelopeIssue(event) === undefined);
  // A `Date` as `data`, for example, is an object that's written as a string.
  if (isSound && typeof event.data?.toJSON !== 'function') return true;
  // Another writer's spaces, escapes and large integers aren't a change.
  const parsed = isStored ? parseStored(json) : parseEvent(json, UNLIMITED).event;
  return isSound || ignoreErrors(() => isSameValue(parsed, event)) === true;
}

function isSameValue(parsed: unknown, value: unknown): boolean {
  if (Array.isArray(parsed) && Array.isArray(value)) {
    return parsed.length === value.length && parsed.every((one, at) => isSameValue(one, value[at]));
  }
  if (!isObject(parsed) || !isObject(value)) return parsed === value;
  const names = Object.keys(value).filter((name) => value[name] !== undefined);
  return (
    names.length === Object.keys(parsed).length &&
    names.every((name) => Object.hasOwn(parsed, name) && isSameValue(parsed[name], value[name]))
  );
}
