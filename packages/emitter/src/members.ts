import type { JsonObject, JsonValue } from '@aepkit/envelope';
import { isObject } from '@aepkit/envelope/internal';

export { isObject, own, ownString as textOf } from '@aepkit/envelope/internal';

/** Returns the objects of a list, at most `max` of them. */
export function objects(value: unknown, max?: number): readonly JsonObject[] {
  return Array.isArray(value) ? (value as readonly JsonValue[]).filter(isObject).slice(0, max) : [];
}

/** Returns a member if there is a value for it, for spreading. */
export function present<K extends string, V>(key: K, value: V | undefined): Readonly<Partial<Record<K, V>>> {
  return (value === undefined ? {} : { [key]: value }) as Readonly<Partial<Record<K, V>>>;
}
