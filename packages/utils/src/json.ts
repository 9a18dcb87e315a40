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
 * objects can inherit members.
 */
export function isPlainObject(value: unknown): value is Readonly<Record<string, unknown>> {
  if (!isObject(value)) return false;
  const prototype = Object.getPrototypeOf(value) as object | null;
  // Recognise `Object.prototype` by one of its methods, because each realm, such as an iframe, has
  // its own.
  return prototype === null || Object.hasOwn(prototype, 'isPrototypeOf');
}

/** Whether a value is a whole number from 0 to 2^53−1. */
export function isCount(value: unknown): value is number {
  return Number.isSafeInteger(value) && (value as number) >= 0;
}

/** Returns whether a value is a string with at least one character. */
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

/** Returns the elements of a JSON array, and none for any other value. */
export function elementsOf(value: unknown): readonly JsonValue[] {
  return Array.isArray(value) ? (value as readonly JsonValue[]) : [];
}

/** One step into a JSON value: the name of a member, or an index. */
export type PathSegment = string | number;

const MAX_PATH_CHARS = 200;
const MAX_NAME_CHARS = 64;
const IDENTIFIER = /^[A-Za-z_$][\w$]*$/;

/**
 * Returns a path as a string. Names come from the sender. They are shortened, quoted unless they
 * are identifiers, and made well-formed. So a path never contains a line break or half a character.
 */
export function formatPath(segments: readonly PathSegment[]): string {
  let path = '$';
  for (const segment of segments) {
    path += formatSegment(segment);
    if (path.length > MAX_PATH_CHARS) return `${path.slice(0, MAX_PATH_CHARS).toWellFormed()}…`;
  }
  return path;
}

/** Returns the path of a member of the value at `parent`, by default of the Event. */
export function memberPath(name: PathSegment, parent = '$'): string {
  return parent + formatSegment(name);
}

function formatSegment(segment: PathSegment): string {
  if (typeof segment === 'number') return `[${String(segment)}]`;
  const name = segment.length > MAX_NAME_CHARS ? `${segment.slice(0, MAX_NAME_CHARS)}…` : segment;
  return IDENTIFIER.test(name) ? `.${name}` : `[${JSON.stringify(name.toWellFormed())}]`;
}

const BACKSLASH = 0x5c;

/** Whether the quote at `at` is escaped: an odd number of backslashes comes before it. */
export function isEscaped(text: string, at: number): boolean {
  let first = at;
  while (first > 0 && text.charCodeAt(first - 1) === BACKSLASH) first -= 1;
  return (at - first) % 2 === 1;
}

/**
 * Returns the index of the quote that ends the string starting at `from`, or the end of the text if
 * there is none.
 */
export function endOfString(text: string, from: number): number {
  let at = text.indexOf('"', from + 1);
  while (at !== -1 && isEscaped(text, at)) at = text.indexOf('"', at + 1);
  return at === -1 ? text.length : at;
}
