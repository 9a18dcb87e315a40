import type { JsonObject, JsonValue } from '@aepkit/envelope';

import { EmitterError } from './errors.js';

/** Maximum length of agent, session, run, step and cause, in UTF-16 code units. */
export const MAX_IDENTIFIER_LENGTH = 512;
/** Maximum length of a subject, in UTF-16 code units. */
export const MAX_SUBJECT_LENGTH = 256;
/** Maximum number of words in a subject. More words are probably content. */
export const MAX_SUBJECT_WORDS = 8;

// Control characters, line and paragraph separators, and characters that change the direction of text.
const UNSEEN = /[\u0000-\u001f\u007f-\u009f\u2028\u2029\u200e\u200f\u202a-\u202e\u2066-\u2069\ufeff]/;

/**
 * Returns an identifier if it is valid (AEP-0003 §9.6): a string that is not blank or too long, and has no control characters. Throws
 * {@link EmitterError} `invalid-identifier`.
 */
export function identifier(name: string, value: unknown, longest: number = MAX_IDENTIFIER_LENGTH): string {
  const invalid = (problem: string): EmitterError => new EmitterError('invalid-identifier', `the ${name} ${problem}`, { path: `$.${name}` });
  if (typeof value !== 'string') throw invalid('must be a string');
  if (value.trim() === '') throw invalid('is empty');
  if (value.length > longest) throw invalid(`has more than ${longest} characters`);
  if (!value.isWellFormed()) throw invalid('has half of a surrogate pair');
  if (UNSEEN.test(value)) throw invalid('has control characters');
  return value;
}

/** Same for a subject. It is visible at all capture levels, so it must not be content (AEP-0001 §12). */
export function subjectIdentifier(value: unknown): string {
  const subject = identifier('subject', value, MAX_SUBJECT_LENGTH);
  if (subject.split(/\s+/, MAX_SUBJECT_WORDS + 1).length > MAX_SUBJECT_WORDS) {
    throw new EmitterError('invalid-identifier', 'the subject must be a name with at most 8 words', { path: '$.subject' });
  }
  return subject;
}

/** Limits of a {@link snapshot}. */
interface SnapshotLimits {
  /** Maximum depth of arrays and objects. */
  readonly maxDepth: number;
  /** Maximum number of characters in names and strings. Each value counts as {@link VALUE_UNITS} more. */
  readonly maxUnits: number;
}

/** Characters that are added for each value, so that the number of values is limited, too. */
const VALUE_UNITS = 16;

interface Walk {
  units: number;
  readonly limits: SnapshotLimits;
  readonly path: (string | number)[];
}

/**
 * Returns a copy of a value as a JSON object. Each member is read once, so that a getter or proxy cannot return another value after the check.
 * Undefined members are left out. Halves of surrogate pairs in strings become U+FFFD.
 *
 * Throws {@link EmitterError} `too-large`, and `invalid-payload` for a value without a JSON form (`NaN`, a `bigint`, a `Date`, a cycle).
 */
export function snapshot(value: unknown, name: string, limits: SnapshotLimits): JsonObject {
  const walk: Walk = { units: limits.maxUnits, limits, path: [name] };
  let copy: JsonValue | undefined;
  try {
    copy = take(value, limits.maxDepth, walk);
  } catch (error) {
    if (error instanceof EmitterError) throw error;
    throw new EmitterError('invalid-payload', 'cannot be read', { path: pathOf(walk), cause: error });
  }
  if (copy === undefined || copy === null || typeof copy !== 'object' || Array.isArray(copy)) {
    throw new EmitterError('invalid-payload', 'is not an object', { path: pathOf(walk) });
  }
  return copy as JsonObject;
}

function take(value: unknown, room: number, walk: Walk): JsonValue | undefined {
  spend(VALUE_UNITS, walk);
  switch (typeof value) {
    case 'string':
      spend(value.length, walk);
      return value.toWellFormed();
    case 'boolean':
      return value;
    case 'number':
      // JSON has no -0.
      if (Number.isFinite(value)) return value === 0 ? 0 : value;
      break;
    case 'undefined':
      return undefined;
    case 'object':
      if (value === null) return null;
      if (room <= 0) throw invalidPayload('has too many levels, or holds itself', walk);
      if (Array.isArray(value)) return takeArray(value, room, walk);
      if (isPlain(value)) return takeObject(value, room, walk);
      break;
    default:
  }
  throw invalidPayload('has no JSON form', walk);
}

function takeArray(array: readonly unknown[], room: number, walk: Walk): JsonValue {
  const copy: JsonValue[] = [];
  const { length } = array;
  for (let index = 0; index < length; index += 1) {
    walk.path.push(index);
    const item = take(array[index], room - 1, walk);
    if (item === undefined) throw invalidPayload('has no JSON form', walk);
    copy.push(item);
    walk.path.pop();
  }
  return copy;
}

function takeObject(object: object, room: number, walk: Walk): JsonObject {
  const copy: Record<string, JsonValue> = {};
  for (const name of Object.keys(object)) {
    spend(name.length, walk);
    if (!name.isWellFormed()) throw invalidPayload('has a name with half of a surrogate pair', walk);
    walk.path.push(name);
    const item = take((object as Readonly<Record<string, unknown>>)[name], room - 1, walk);
    walk.path.pop();
    if (item === undefined) continue;
    // An assignment to this name would set the prototype.
    if (name === '__proto__') Object.defineProperty(copy, name, { value: item, enumerable: true, configurable: true, writable: true });
    else copy[name] = item;
  }
  return copy;
}

function spend(units: number, walk: Walk): void {
  walk.units -= units;
  if (walk.units < 0) throw new EmitterError('too-large', `more than ${walk.limits.maxUnits} characters and values`, { path: pathOf(walk) });
}

/** Returns whether a value is a plain object, not a `Date`, a `Map` or an object with its own JSON form. */
function isPlain(value: object): boolean {
  return !('toJSON' in value) && Object.prototype.toString.call(value) === '[object Object]';
}

function invalidPayload(problem: string, walk: Walk): EmitterError {
  return new EmitterError('invalid-payload', problem, { path: pathOf(walk) });
}

/** `$.data.tool.name`, `$.data.list[0]`; long ones are cut. */
function pathOf({ path }: Walk): string {
  const text = path.reduce<string>((sum, step) => (typeof step === 'number' ? `${sum}[${step}]` : `${sum}.${step}`), '$');
  return text.length > 200 ? `${text.slice(0, 199).toWellFormed()}…` : text;
}
