/** A value as `JSON.parse` returns it. */
export type JsonValue = string | number | boolean | null | readonly JsonValue[] | JsonObject;

/** A JSON object. `__proto__` is a name like any other, and only own properties count. */
export interface JsonObject {
  readonly [name: string]: JsonValue;
}

/**
 * A JSON value with exact `bigint`s for integers beyond ±(2^53−1). `parseJson` returns it with
 * `bigints: true`.
 */
export type ExactJsonValue =
  string | number | bigint | boolean | null | readonly ExactJsonValue[] | ExactJsonObject;

/** A JSON object of {@link ExactJsonValue}s. */
export interface ExactJsonObject {
  readonly [name: string]: ExactJsonValue;
}

/** Whether a value is an object, and not an array. Does not check its members. */
export function isObject(value: unknown): value is JsonObject {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

/**
 * Whether a value is an object literal, parsed JSON, or an object without a prototype. Other
 * objects can inherit properties.
 */
export function isPlainObject(value: unknown): value is Readonly<Record<string, unknown>> {
  if (!isObject(value)) return false;
  const prototype = Object.getPrototypeOf(value) as object | null;
  // Recognize `Object.prototype` by one of its methods, because each realm, such as an iframe, has
  // its own.
  return prototype === null || Object.hasOwn(prototype, 'isPrototypeOf');
}

/**
 * Whether a value is an object that a spread copies whole: nothing in it is inherited or hidden.
 */
export function isCopyable(value: unknown): boolean {
  if (!isPlainObject(value)) return false;
  return Object.keys(value).length === Object.getOwnPropertyNames(value).length;
}

/** Whether a value is an integer from 0 to 2^53−1. */
export function isCount(value: unknown): value is number {
  return Number.isSafeInteger(value) && (value as number) >= 0;
}

export function isNonEmptyString(value: unknown): value is string {
  return typeof value === 'string' && value !== '';
}

/** Returns an own member of a JSON object, or `undefined` for any other value. */
export function own(value: unknown, name: string): JsonValue | undefined {
  return isObject(value) && Object.hasOwn(value, name) ? value[name] : undefined;
}

/** Returns an own member of a JSON object if it is a string. */
export function ownString(value: unknown, name: string): string | undefined {
  const member = own(value, name);
  return typeof member === 'string' ? member : undefined;
}

/** Returns the value if it's an array, or an empty array otherwise. */
export function elementsOf(value: unknown): readonly JsonValue[] {
  return Array.isArray(value) ? (value as readonly JsonValue[]) : [];
}
