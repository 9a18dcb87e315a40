import type { AepEvent, OutgoingEvent } from '@aepkit/envelope';
import { toWireEvent } from '@aepkit/envelope/internal';

import {
  COPIED,
  type MappingOptions,
  readMembers,
  RENAMED,
  TYPE_ROOT,
  writeObject,
} from './members.js';

/** An extension attribute with such a name could forge a mapped one (G-O-01). */
const RESERVED = new Set(['specversion', 'datacontenttype', 'dataschema', ...RENAMED.values()]);

/** CloudEvents integers are signed 32-bit values. */
const MIN_INTEGER = -(2 ** 31);
const MAX_INTEGER = 2 ** 31 - 1;

/**
 * Returns an Event as a CloudEvent 1.0: JSON text on one line, in structured mode (AEP-0005 §1).
 * An integer attribute beyond 32 bits becomes a decimal string (G-O-02).
 *
 * It doesn't remove content, so before you forward an Event, lower it with `gate` from
 * `@aepkit/taxonomy`.
 *
 * An extension attribute never overwrites a mapped one. It's dropped, and its name goes to
 * `onDropped`.
 *
 * @throws EnvelopeError if the Event is invalid
 * @throws TypeError if an item's `event` and `json` disagree
 */
export function toCloudEvent(input: OutgoingEvent, { onDropped }: MappingOptions = {}): string {
  const wire = toWireEvent(input, { maxBytes: Infinity });
  const { event } = wire;
  const members = new Map([['specversion', '"1.0"']]);
  if (event.data !== undefined) members.set('datacontenttype', '"application/json"');

  for (const [name, json] of readMembers(wire.json, '{')) {
    if (name === 'type') members.set(name, JSON.stringify(TYPE_ROOT + event.type));
    else if (COPIED.includes(name)) members.set(name, json);
    else if (RESERVED.has(name)) onDropped?.(name);
    else members.set(RENAMED.get(name) ?? name, writeAttribute(event[name]));
  }
  return writeObject(members);
}

function writeAttribute(value: AepEvent[string]): string {
  const isInteger = typeof value === 'number' || typeof value === 'bigint';
  if (!isInteger) return JSON.stringify(value);
  return value >= MIN_INTEGER && value <= MAX_INTEGER ? String(value) : `"${value}"`;
}
