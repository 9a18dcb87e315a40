// Reads members of untrusted JSON. An "own" member is not inherited. A missing or invalid member
// never causes an error.
import type { JsonObject, JsonValue } from '@aepkit/envelope';
import { isCount, isObject, own, ownString } from '@aepkit/utils';

/** Returns the objects of a list, at most `max` of them. */
export function objects(value: unknown, max?: number): readonly JsonObject[] {
  return Array.isArray(value) ? (value as readonly JsonValue[]).filter(isObject).slice(0, max) : [];
}

/** Returns an own member that is an integer above 0. Returns 0 for anything else. */
export function ownCount(value: unknown, name: string): number {
  const member = own(value, name);
  return isCount(member) && member > 0 ? member : 0;
}

/**
 * Returns the text of a message, which is a string or a list of parts. Thoughts, images and tool
 * calls are left out.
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

/** Returns the first of these own members that is a string and not empty. */
export function firstString(value: unknown, ...names: readonly string[]): string | undefined {
  return names
    .map((name) => ownString(value, name))
    .find((text) => text !== undefined && text !== '');
}

/** Returns the time in an own member, in milliseconds since 1970. NaN if it has none. */
export function ownTime(value: unknown, name = 'timestamp'): number {
  return Date.parse(ownString(value, name) ?? '');
}
