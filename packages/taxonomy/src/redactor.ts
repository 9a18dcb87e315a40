// Redacts and shortens the content of a payload. Content is every value that differs from the same payload at the level `metadata`.
import type { JsonObject, JsonValue } from '@aepkit/envelope';
import { isObject, utf8Length } from '@aepkit/envelope/internal';

/** A redaction pipeline (AEP-0003 §9.4), such as `createRedactor` of `@aepkit/redaction` returns. */
export interface Redactor {
  /** Returns a string without secrets, home folders and personal data. */
  text(text: string): string;
  /** Redacts every string of a JSON value, and the values of members with names such as `password`. The value keeps its shape. */
  value(value: JsonValue): JsonValue;
}

/**
 * Calls `transform` for every value that differs from its form at `metadata`, and for everything that cannot be compared.
 *
 * @param transform receives a value and the name of its member, if it has one
 */
export function mapContent(value: JsonValue, atMetadata: JsonValue | undefined, transform: (value: JsonValue, name?: string) => JsonValue): JsonValue {
  if (value === atMetadata) return value;
  if (Array.isArray(value) && Array.isArray(atMetadata) && value.length === atMetadata.length) {
    return value.map((item: JsonValue, index) => mapContent(item, atMetadata[index] as JsonValue, transform));
  }
  if (isObject(value) && isObject(atMetadata)) {
    // Use fromEntries, because assigning a key such as `__proto__` would set the prototype.
    return Object.fromEntries(Object.entries(value).map(([name, item]) => [name, Object.hasOwn(atMetadata, name) ? mapContent(item, atMetadata[name], transform) : transform(item, name)]));
  }
  return transform(value);
}

/** Redacts a value together with the name of its member. Everything in a member named like a credential is a secret. */
export function redactMember(value: JsonValue, name: string | undefined, redactor: Redactor): JsonValue {
  const redacted = name === undefined ? (typeof value === 'string' ? redactor.text(value) : redactor.value(value)) : onlyMember(redactor.value(Object.fromEntries([[name, value]])));
  if ((redacted as unknown) === undefined || (typeof value === 'string' && typeof redacted !== 'string')) throw new TypeError('the redaction pipeline changed the shape of a value');
  return redacted;
}

function onlyMember(value: JsonValue | undefined): JsonValue {
  const values = isObject(value) ? Object.values(value) : [];
  // The pipeline may change the name, if it contains a secret.
  return (values.length === 1 ? values[0] : undefined) as JsonValue;
}

/** Maximum depth of content. An Event may have 64 levels. */
const MAX_DEPTH = 56;
/** Lengths that strings may keep, in UTF-16 units, tried one after the other. */
const LENGTHS = [Infinity, 65_536, 16_384, 4096, 1024, 256];
/** Number of UTF-16 units removed from the end of a cut string after redaction: they may be half of a secret, which no pipeline recognises. */
const SAFETY_MARGIN = 16_384;
const ELLIPSIS = '…';

/**
 * Redacts and shortens the content of a payload until it fits: the longest strings are cut first, all to one length. Returns undefined if that is
 * not enough. Strings are cut before they are redacted, so that the work is bounded.
 */
export function fitContent(content: JsonObject, atMetadata: JsonObject, redactor: Redactor | undefined, maxBytes: number): JsonObject | undefined {
  for (const length of LENGTHS) {
    const cut = mapContent(content, atMetadata, (value) => shorten(value, length, cutString)) as JsonObject;
    if (utf8Length(JSON.stringify(cut)) > maxBytes) continue;
    if (redactor === undefined) return cut;
    const cutAndRedact = (text: string): string => {
      if (text.length <= length + SAFETY_MARGIN) return text;
      const redacted = redactor.text(cutString(text, length + SAFETY_MARGIN, ''));
      return cutString(redacted, Math.max(0, redacted.length - SAFETY_MARGIN));
    };
    const redacted = mapContent(content, atMetadata, (value, name) => shorten(redactMember(shorten(value, length, cutAndRedact), name, redactor), length, cutString)) as JsonObject;
    if (utf8Length(JSON.stringify(redacted)) <= maxBytes) return redacted;
  }
  return undefined;
}

function shorten(value: JsonValue, length: number, cut: (text: string, length: number) => string, depth = 0): JsonValue {
  if (typeof value === 'string') return cut(value, length);
  if (typeof value !== 'object' || value === null) return value;
  if (depth >= MAX_DEPTH) return ELLIPSIS;
  if (!isObject(value)) return value.map((item) => shorten(item, length, cut, depth + 1));
  return Object.fromEntries(Object.entries(value).map(([name, item]) => [name, shorten(item, length, cut, depth + 1)]));
}

/** Cuts a string between characters. */
function cutString(text: string, length: number, mark = ELLIPSIS): string {
  if (text.length <= length) return text;
  const last = text.charCodeAt(length - 1);
  return text.slice(0, last >= 0xd800 && last <= 0xdbff ? length - 1 : length) + mark;
}
