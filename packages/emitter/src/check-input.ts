// Checks the identifiers and arguments that a program passes to the emitter.
import { MAX_IDENTIFIER_LENGTH } from '@aepkit/taxonomy/producer';
import { ignoreErrors, isObject } from '@aepkit/utils';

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
