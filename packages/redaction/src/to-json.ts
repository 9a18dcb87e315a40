// The rules only read JSON, so a log record is converted first. `JSON.stringify` alone would drop
// the message of an Error, and spell out a Buffer in numbers that no rule recognizes.
import { isInstance, type JsonValue, setOwn } from '@aepkit/utils';

import { MAX_DEPTH } from './json-reader.js';

/** The type of a redacted copy of `T`. It is `T` itself if that holds only JSON. */
export type Redacted<T> = T extends JsonValue | undefined
  ? T
  : T extends bigint | ArrayBuffer | ArrayBufferView
    ? string
    : T extends { toJSON(): infer Json }
      ? Redacted<Json>
      : T extends Error
        ? { name: string; message: string; stack?: string; [member: string]: unknown }
        : T extends readonly unknown[]
          ? { [Index in keyof T]: Redacted<T[Index]> }
          : T extends Iterable<unknown>
            ? JsonValue
            : { [Name in keyof T]: Redacted<T[Name]> };

/** Members of an Error that aren't enumerable. */
const ERROR_MEMBERS = ['name', 'message', 'stack', 'cause', 'errors'];
const tagsOf = (...names: string[]): Set<string> =>
  new Set(names.map((name) => `[object ${name}]`));
const DICTIONARIES = tagsOf('Map', 'Headers', 'URLSearchParams', 'FormData');
const BOXES = tagsOf('String', 'Number', 'Boolean', 'BigInt');

/**
 * Returns a copy that survives a trip through JSON unchanged, or undefined.
 *
 * @throws RangeError if it's too deep
 */
export function toJson(value: unknown, ancestors: object[] = []): JsonValue | undefined {
  if (value === null || typeof value === 'string' || typeof value === 'boolean') return value;
  // The sum turns -0 into 0.
  if (typeof value === 'number') return Number.isFinite(value) ? value + 0 : null;
  if (typeof value === 'bigint') return String(value);
  if (typeof value !== 'object') return undefined;
  if (ancestors.includes(value)) return '[Circular]';
  if (ancestors.length > MAX_DEPTH) throw new RangeError('the value is nested too deeply');

  ancestors.push(value);
  const copy = copyObject(value, ancestors);
  ancestors.pop();
  return copy;
}

function copyObject(value: object, ancestors: object[]): JsonValue | undefined {
  // Unlike `instanceof`, the tag also identifies objects from another realm, such as a frame.
  const tag = Object.prototype.toString.call(value);
  if (ArrayBuffer.isView(value) || tag.endsWith('ArrayBuffer]')) return '[Binary]';

  const { toJSON } = value as { toJSON?: unknown };
  const replacement: unknown = typeof toJSON === 'function' ? toJSON.call(value) : value;
  if (replacement !== value) return toJson(replacement, ancestors);
  if (BOXES.has(tag)) return toJson(value.valueOf(), ancestors);
  if (Array.isArray(value) || tag === '[object Set]') {
    return [...(value as Iterable<unknown>)].map((item) => toJson(item, ancestors) ?? null);
  }
  const copy: Record<string, JsonValue> = {};
  for (const [name, item] of membersOf(value, tag)) {
    const member = toJson(item, ancestors);
    if (member !== undefined) setOwn(copy, name, member);
  }
  return copy;
}

function membersOf(value: object, tag: string): [name: string, item: unknown][] {
  if (DICTIONARIES.has(tag)) {
    return Array.from(value as Map<unknown, unknown>, ([name, item]) => [String(name), item]);
  }
  if (!isInstance(value, Error)) return Object.entries(value);
  return [...ERROR_MEMBERS, ...Object.keys(value)].map((name) => [name, Reflect.get(value, name)]);
}
