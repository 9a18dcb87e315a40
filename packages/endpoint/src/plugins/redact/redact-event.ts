import type { JsonValue, WireEvent } from '@aepkit/envelope';
import { lowerData, type Redactor } from '@aepkit/taxonomy';
import { gateTrusted, roomForMark } from '@aepkit/taxonomy/internal';
import { elementsOf, isObject, JsonEditor, own, utf8Length } from '@aepkit/utils';

/** Headroom for the members that are added after the payload is truncated. */
const RESERVED_BYTES = 64;

/** JSON source text access, which Node has had since version 21. */
const sourceJson = JSON as unknown as {
  parse(
    text: string,
    revive: (name: string, value: unknown, context: { source: string }) => unknown,
  ): unknown;
  rawJSON(text: string): unknown;
  isRawJSON(value: unknown): value is { readonly rawJSON: string };
};

/**
 * Lowers a `full` Event to `redacted`, and returns its JSON (AEP-0001 §8.2(e)). Verbatim members
 * become their redacted counterparts, such as `args_redacted`, while attributes and numbers are
 * preserved exactly. Members that the schema doesn't list are redacted too. Falls back to
 * `metadata` if no text remains or redaction fails.
 *
 * @param maxBytes maximum size of the result. Long strings are truncated to fit
 */
export function redactEvent(wire: WireEvent, redactor: Redactor, maxBytes: number): string {
  const { type, agent, subject, data } = wire.event;
  // Without a schema there's no telling which members are content, so the gate drops the payload.
  const gated = gateTrusted(wire, 'redacted');
  if (data === undefined || gated.event.data === undefined) return gated.json;

  const room = maxBytes - utf8Length(gateTrusted(wire, 'none').json) - RESERVED_BYTES;
  const context = { agent, subject, redactor, maxBytes: room };
  const lowered = lowerData(type, data, 'redacted', context);
  const editor = new JsonEditor(wire.json);
  editor.filter('{', (name) => {
    if (name === 'capture') editor.replace(JSON.stringify(lowered.capture));
    if (name === 'data') {
      editor.replace(JSON.stringify(restoreNumbers(lowered.data ?? {}, parseRawNumbers(wire))));
    }
    return true;
  });
  // Unlisted members can't be truncated, and their placeholders may be longer than the secrets.
  const json = editor.result();
  return utf8Length(json) <= maxBytes - roomForMark(type) ? json : gateTrusted(wire, 'none').json;
}

/** Returns the payload with each number as its original text. */
function parseRawNumbers({ json }: WireEvent): unknown {
  const event = sourceJson.parse(json, (_, value, { source }) =>
    typeof value === 'number' ? sourceJson.rawJSON(source) : value,
  );
  return own(event, 'data');
}

/** Restores each number's original text, which parsing rounds beyond 2^53. */
function restoreNumbers(value: JsonValue, original: unknown): unknown {
  if (typeof value === 'number') {
    const isSame = sourceJson.isRawJSON(original) && Number(original.rawJSON) === value;
    return isSame ? original : value;
  }
  if (Array.isArray(value)) {
    return elementsOf(value).map((item, index) =>
      restoreNumbers(item, elementsOf(original)[index]),
    );
  }
  if (!isObject(value)) return value;
  const members = Object.entries(value).map(([name, member]) => {
    const originalMember = own(original, name) ?? own(original, name.replace(/_redacted$/, ''));
    return [name, restoreNumbers(member, originalMember)];
  });
  return Object.fromEntries(members);
}
