// Checks and copies the values that a program passes to the emitter.
import { isJsonContainer, type JsonObject, type JsonValue } from '@aepkit/envelope';
import { MAX_IDENTIFIER_LENGTH } from '@aepkit/taxonomy/producer';
import { formatPath, ignoreErrors, isObject } from '@aepkit/utils';

import { EmitterError, type EmitterErrorCode } from './errors.js';

/** Maximum length of a subject, in UTF-16 code units. */
export const MAX_SUBJECT_LENGTH = 256;
/** Maximum number of words in a subject. More words are probably content. */
export const MAX_SUBJECT_WORDS = 8;

// Control characters, line and paragraph separators, and characters that change the direction of
// text.
const INVISIBLE =
  /[\u0000-\u001f\u007f-\u009f\u2028\u2029\u200e\u200f\u202a-\u202e\u2066-\u2069\ufeff]/;

/**
 * Returns an identifier if it is valid (AEP-0003 §9.6): a string that is not blank or too long, and
 * has no control characters. Throws {@link EmitterError} `invalid-identifier`.
 */
export function identifier(
  name: string,
  value: unknown,
  maxLength: number = MAX_IDENTIFIER_LENGTH,
): string {
  const invalid = (problem: string): EmitterError =>
    new EmitterError('invalid-identifier', `the ${name} ${problem}`, { path: `$.${name}` });
  if (typeof value !== 'string') throw invalid('must be a string');
  if (value.trim() === '') throw invalid('must not be empty');
  if (value.length > maxLength) throw invalid(`must have at most ${maxLength} characters`);
  if (!value.isWellFormed()) throw invalid('must not have half of a surrogate pair');
  if (INVISIBLE.test(value)) throw invalid('must not have control characters');
  return value;
}

/**
 * Returns a subject if it is a valid identifier of a few words. It is visible at all capture
 * levels, so it must not be content (AEP-0001 §12).
 */
export function subjectIdentifier(value: unknown): string {
  const subject = identifier('subject', value, MAX_SUBJECT_LENGTH);
  if (subject.split(/\s+/, MAX_SUBJECT_WORDS + 1).length > MAX_SUBJECT_WORDS) {
    throw new EmitterError(
      'invalid-identifier',
      `the subject must be a name with at most ${MAX_SUBJECT_WORDS} words`,
      { path: '$.subject' },
    );
  }
  return subject;
}

/**
 * Characters that each value adds to the length of a payload. So `maxLength` also limits the number
 * of values.
 */
const VALUE_LENGTH = 16;

/** Limits of {@link snapshot}. */
interface SnapshotLimits {
  readonly maxDepth: number;
  /** Characters in all names and strings, plus `VALUE_LENGTH` for each value. */
  readonly maxLength: number;
}

/**
 * Returns a copy of a value as a JSON object. Each member is read once, so that a getter or proxy
 * cannot return another value after the check. Undefined members are left out. Halves of surrogate
 * pairs in strings become U+FFFD.
 *
 * Throws {@link EmitterError} `too-large`, and `invalid-payload` for a value without a JSON form
 * (`NaN`, a `bigint`, a `Date`, a cycle).
 *
 * @param name start of the path in errors
 */
export function snapshot(
  root: unknown,
  name: string,
  { maxDepth, maxLength }: SnapshotLimits,
): JsonObject {
  const path: (string | number)[] = [];
  let length = 0;
  const invalid = (problem: string, cause?: unknown): EmitterError =>
    new EmitterError('invalid-payload', problem, { path: formatPath(path), cause });

  function copyMember(key: string | number, value: unknown): JsonValue {
    path.push(key);
    length += VALUE_LENGTH;
    if (typeof key === 'string') length += key.length;
    if (typeof value === 'string') length += value.length;
    if (length > maxLength) {
      throw new EmitterError('too-large', `the payload must have at most ${maxLength} characters`, {
        path: formatPath(path),
      });
    }
    const result = copy(value);
    path.pop();
    return result;
  }

  function copy(value: unknown): JsonValue {
    if (typeof value === 'string') return value.toWellFormed();
    if (typeof value === 'boolean' || value === null) return value;
    // Adding 0 turns -0 into 0.
    if (typeof value === 'number' && Number.isFinite(value)) return value + 0;
    if (typeof value !== 'object' || !isJsonContainer(value)) throw invalid('must be a JSON value');
    if (path.length > maxDepth) {
      throw invalid(`must have at most ${maxDepth} levels, and must not contain itself`);
    }
    if (Array.isArray(value)) return Array.from(value, (item, index) => copyMember(index, item));
    return copyObject(value);
  }

  function copyObject(value: object): JsonValue {
    const result: Record<string, JsonValue> = {};
    for (const key of Object.keys(value)) {
      if (!key.isWellFormed()) throw invalid('must not have a name with half of a surrogate pair');
      const item: unknown = Reflect.get(value, key);
      // An undefined member is left out, but counts towards the limit.
      const member = copyMember(key, item ?? null);
      if (item === undefined) continue;
      // An assignment to this name would set the prototype.
      if (key === '__proto__') {
        Object.defineProperty(result, key, {
          value: member,
          enumerable: true,
          configurable: true,
          writable: true,
        });
      } else {
        result[key] = member;
      }
    }
    return result;
  }

  try {
    if (isObject(root)) return copyMember(name, root) as JsonObject;
  } catch (error) {
    throw error instanceof EmitterError ? error : invalid('cannot be read. Pass plain data', error);
  }
  throw new EmitterError('invalid-payload', 'must be an object', { path: `$.${name}` });
}

/**
 * Returns a shallow copy of an optional argument, or throws `code` if it is not an object. The copy
 * is safe to read again. In the original, a getter or proxy could return another value the second
 * time, or throw.
 */
export function copyArgument<T extends object>(
  given: T | undefined,
  code: EmitterErrorCode,
  path = '$',
): Partial<T> {
  const copy = ignoreErrors(() =>
    given === undefined || isObject(given) ? { ...given } : undefined,
  );
  if (copy === undefined) throw new EmitterError(code, 'must be a plain object', { path });
  return copy as Partial<T>;
}
