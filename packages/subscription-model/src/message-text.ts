// Edits messages as JSON text, because reserializing would round numbers above 2^53.
import { JsonEditor } from '@aepkit/utils';

import type { StreamEntry } from './event-stream.js';
import type { DeliveryMode, Version } from './message.js';

/** Encodes deliveries, caching the latest event's encodings for the duration of its fan-out. */
export class DeliveryEncoder {
  #entry: StreamEntry | undefined;
  readonly #texts = new Map<string, string>();

  /**
   * Stamps an event with this delivery's `mode`, `sequence` and `cursor`, and the consumer's
   * version. Other `delivery` fields are preserved (S-O36).
   */
  encode(
    entry: StreamEntry,
    mode: DeliveryMode,
    cursor: string | undefined,
    version: Version,
  ): string {
    if (this.#entry !== entry) this.#texts.clear();
    this.#entry = entry;
    // An entry has only one cursor, so the key needs only its presence.
    const key = `${mode} ${String(cursor === undefined)} ${version.spec_version ?? ''}`;
    const cached = this.#texts.get(key);
    if (cached !== undefined) return cached;
    const { message, text, sequence } = entry;
    const {
      mode: _mode,
      sequence: _sequence,
      cursor: _cursor,
      ...extraFields
    } = message.delivery ?? {};
    const delivery = { ...extraFields, mode, sequence, cursor };
    const json =
      text === undefined
        ? JSON.stringify({ ...message, delivery })
        : withMember(text(), 'delivery', JSON.stringify(delivery));
    const hasVersion =
      message.aep_version === version.aep_version && message.spec_version === version.spec_version;
    const encoded = hasVersion ? json : withVersion(json, version);
    this.#texts.set(key, encoded);
    return encoded;
  }
}

function withVersion(text: string, version: Version): string {
  const editor = new JsonEditor(text);
  editor.filter('{', (member) => member !== 'aep_version' && member !== 'spec_version');
  for (const [name, value] of Object.entries(version)) editor.append(name, JSON.stringify(value));
  return editor.result();
}

/**
 * Returns the original text of an object's members. A strict parser must have accepted the text, so
 * that each name occurs once.
 */
export function memberTexts(text: string, ...names: string[]): (string | undefined)[] {
  const editor = new JsonEditor(text);
  const values = names.map((): string | undefined => undefined);
  // `filter` is only used to visit the members, so keep them all.
  editor.filter('{', (member) => {
    if (names.includes(member)) values[names.indexOf(member)] = editor.read();
    return true;
  });
  return values;
}

/** Replaces or appends a member. To append one, the object must not be empty. */
export function withMember(
  text: string,
  name: string,
  value: string,
  { canAppend = true }: { readonly canAppend?: boolean } = {},
): string {
  const editor = new JsonEditor(text);
  let shouldAppend = canAppend;
  editor.filter('{', (member) => {
    if (member !== name) return true;
    editor.replace(value);
    shouldAppend = false;
    return true;
  });
  if (shouldAppend) editor.append(name, value);
  return editor.result();
}

/** Safe because JSON strings can't contain raw line breaks. */
export function toSingleLine(text: string): string {
  return text.trim().replaceAll(/[\r\n]+/g, ' ');
}
