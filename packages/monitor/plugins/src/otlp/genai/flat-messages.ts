// OpenInference and older OpenLLMetry flatten a list of messages to one attribute per field.
import type { JsonObject, JsonValue } from '@aepkit/envelope';
import { ownString } from '@aepkit/utils';

import type { Span } from '../span.js';
import { FLAT_LISTS } from './names.js';

export interface FlatMessage {
  readonly role: string | undefined;
  readonly content: string | undefined;
  readonly parts: readonly JsonObject[];
  /** Each has a `name` and `arguments`. */
  readonly calls: readonly JsonObject[];
}

/**
 * Returns the messages sent to a model, or none if the latest may be missing.
 *
 * An SDK keeps 128 attributes by default, and drops either the first or the last ones. So after a
 * loss, we only know that the list has its end if it lacks its start. Index 0 alone proves nothing,
 * since the system prompt may be absent or written last.
 */
export function readFlatInput({ attributes, hasDroppedAttributes }: Span): FlatMessage[] {
  const items = readList(attributes, FLAT_LISTS.input);
  if (hasDroppedAttributes === true && (items.has(0) || items.has(1))) return [];
  return Array.from(items.values(), toMessage);
}

export function readFlatOutput({ attributes }: Span): FlatMessage[] {
  return Array.from(readList(attributes, FLAT_LISTS.output).values(), toMessage);
}

function toMessage(fields: JsonObject): FlatMessage {
  return {
    role: ownString(fields, 'role'),
    content: ownString(fields, 'content'),
    parts: [...readList(fields, FLAT_LISTS.parts).values()],
    calls: [...readList(fields, FLAT_LISTS.calls).values()],
  };
}

/** Returns each item's fields by index, in order. Indexes can be huge, and can have gaps. */
function readList(attributes: JsonObject, prefix: RegExp): Map<number, JsonObject> {
  const items = new Map<number, [name: string, value: JsonValue][]>();
  for (const [key, value] of Object.entries(attributes)) {
    const match = prefix.exec(key);
    if (match === null) continue;
    const index = Number(match[1]);
    const fields = items.get(index) ?? [];
    fields.push([key.slice(match[0].length), value]);
    items.set(index, fields);
  }
  const sorted = [...items].sort(([a], [b]) => a - b);
  return new Map(sorted.map(([index, fields]) => [index, Object.fromEntries(fields)]));
}
