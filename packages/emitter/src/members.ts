import type { JsonObject, JsonValue } from '@aepkit/envelope';
import { isObject } from '@aepkit/envelope/internal';

export { isObject, own, ownString as textOf } from '@aepkit/envelope/internal';

/** Returns the objects of a list, at most `max` of them. */
export function objects(value: unknown, max?: number): readonly JsonObject[] {
  return Array.isArray(value) ? (value as readonly JsonValue[]).filter(isObject).slice(0, max) : [];
}
