// Accessors for untrusted JSON. They ignore inherited properties, and never throw.
import type { JsonObject, JsonValue } from '@aepkit/envelope';
import { isCount, isObject, own, ownString } from '@aepkit/utils';

/** Returns up to `max` objects from an array, skipping other values. */
export function objects(value: unknown, max?: number): readonly JsonObject[] {
  return Array.isArray(value) ? (value as readonly JsonValue[]).filter(isObject).slice(0, max) : [];
}

/** Returns an own property if it's a positive integer, and 0 otherwise. */
export function ownCount(value: unknown, name: string): number {
  const member = own(value, name);
  return isCount(member) && member > 0 ? member : 0;
}

/**
 * Extracts the text from a string or a list of parts, skipping reasoning, images and tool calls.
 */
export function messageText(content: unknown): string | undefined {
  const text = typeof content === 'string' ? content : joinTextParts(objects(content));
  return text === '' ? undefined : text;
}

function joinTextParts(parts: readonly JsonObject[]): string {
  return parts
    .filter((part) => (part.type ?? 'text') === 'text' && part.thought !== true)
    .flatMap((part) => ownString(part, 'text') ?? [])
    .join('\n');
}

/** Returns the first of these own properties that's a non-empty string. */
export function firstString(value: unknown, ...names: readonly string[]): string | undefined {
  for (const name of names) {
    const text = ownString(value, name);
    if (text !== undefined && text !== '') return text;
  }
  return undefined;
}

/** Parses an own property as a date, returning milliseconds since 1970 or NaN. */
export function ownTime(value: unknown, name = 'timestamp'): number {
  return Date.parse(ownString(value, name) ?? '');
}

/** Returns an own property if it's a number. */
export function ownNumber(value: unknown, name: string): number | undefined {
  const member = own(value, name);
  return typeof member === 'number' ? member : undefined;
}

/** Returns an own property that's in seconds, or in another unit, as milliseconds. */
export function ownMs(value: unknown, name: string, unitMs = 1000): number | undefined {
  const amount = ownNumber(value, name);
  return amount === undefined ? undefined : amount * unitMs;
}
