// Edits messages as JSON text, because parsing and writing them again would round numbers above 2^53.
import { JsonEditor } from '@aepkit/envelope/internal';

import type { StreamEntry } from './event-stream.js';
import type { DeliveryMode } from './message.js';

/**
 * Encodes deliveries. Mode, sequence and cursor are those of this delivery, whatever the published event contained; other members of
 * `delivery` are kept (S-O36). Consumers of the same event share the text.
 */
export class DeliveryEncoder {
  #entry: StreamEntry | undefined;
  readonly #texts = new Map<string, string>();

  encode(entry: StreamEntry, mode: DeliveryMode, withCursor: boolean): string {
    if (this.#entry !== entry) {
      this.#entry = entry;
      this.#texts.clear();
    }
    const key = withCursor ? mode : `${mode} `;
    let text = this.#texts.get(key);
    if (text === undefined) this.#texts.set(key, (text = deliveryText(entry, mode, withCursor)));
    return text;
  }
}

function deliveryText({ message, text, sequence, cursor }: StreamEntry, mode: DeliveryMode, withCursor: boolean): string {
  const { mode: _mode, sequence: _sequence, cursor: _cursor, ...hints } = message.delivery ?? {};
  const delivery = { ...hints, mode, sequence, ...(withCursor ? { cursor } : {}) };
  return text === undefined ? JSON.stringify({ ...message, delivery }) : withMember(text(), 'delivery', JSON.stringify(delivery));
}

/** Returns the original text of an object's member. A strict parser must have accepted the text, so that each name occurs once. */
export function memberText(text: string, name: string): string | undefined {
  const editor = new JsonEditor(text);
  let value: string | undefined;
  editor.filter('{', (member) => {
    if (member === name) value = editor.read();
    return true;
  });
  return value;
}

/** Returns the text with the value of one member replaced or added at the end. The object must not be empty. */
export function withMember(text: string, name: string, value: string): string {
  const editor = new JsonEditor(text);
  const names = new Set<string>();
  editor.filter('{', (member) => {
    if (member === name) editor.replace(value);
    names.add(member);
    return true;
  });
  if (!names.has(name)) editor.append(name, value);
  return editor.result();
}

/** Returns the same JSON on one line. Line breaks can only be white space, because strings cannot contain them. */
export function onOneLine(text: string): string {
  return text.trim().replaceAll(/[\r\n]+/g, ' ');
}
