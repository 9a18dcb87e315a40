// The rules only read JSON, so a log record is converted first. `JSON.stringify` alone would drop
// the message of an Error, and spell out a Buffer in numbers that no rule recognizes.
import { isInstance, type JsonValue } from '@aepkit/utils';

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
const DICTIONARIES = new Set(['Map', 'Headers', 'URLSearchParams', 'FormData']);
const BOXES = new Set(['String', 'Number', 'Boolean', 'BigInt']);

/**
 * Returns a copy that `JSON.stringify` can write in full.
 *
 * @throws RangeError if it's too deep
 */
export function toJson(value: unknown, ancestors: object[] = []): unknown {
  if (typeof value === 'bigint') return String(value);
  // A function named `toJSON` must not reach the copy, where it would be called again.
  if (typeof value === 'function') return undefined;
  if (typeof value !== 'object' || value === null) return value;
  if (ancestors.includes(value)) return '[Circular]';
  if (ancestors.length > MAX_DEPTH) throw new RangeError('the value is nested too deeply');

  ancestors.push(value);
  const copy = copyObject(value, (item) => toJson(item, ancestors));
  ancestors.pop();
  return copy;
}

function copyObject(value: object, copy: (item: unknown) => unknown): unknown {
  // Unlike `instanceof`, the tag also identifies objects from another realm, such as a frame.
  const tag = Object.prototype.toString.call(value).slice('[object '.length, -1);
  if (ArrayBuffer.isView(value) || tag.endsWith('ArrayBuffer')) return '[Binary]';

  const { toJSON } = value as { toJSON?: unknown };
  const replacement: unknown = typeof toJSON === 'function' ? toJSON.call(value) : value;
  if (replacement !== value) return copy(replacement);
  if (BOXES.has(tag)) return copy(value.valueOf());
  if (Array.isArray(value) || tag === 'Set') return Array.from(value as Iterable<unknown>, copy);
  return Object.fromEntries(membersOf(value, tag).map(([name, item]) => [name, copy(item)]));
}

function membersOf(value: object, tag: string): [name: string, item: unknown][] {
  if (DICTIONARIES.has(tag)) {
    return Array.from(value as Map<unknown, unknown>, ([name, item]) => [String(name), item]);
  }
  if (!isInstance(value, Error)) return Object.entries(value);
  return [...ERROR_MEMBERS, ...Object.keys(value)].map((name) => [name, Reflect.get(value, name)]);
}
