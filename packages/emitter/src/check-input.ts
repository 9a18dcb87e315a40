// Checks the identifiers and arguments that a program passes to the emitter.
import { MAX_IDENTIFIER_LENGTH } from '@aepkit/taxonomy/internal';
import { ignoreErrors, isObject } from '@aepkit/utils';

import { EmitterError, type EmitterErrorCode } from './errors.js';

/** Maximum length of a subject, in UTF-16 code units. */
export const MAX_SUBJECT_LENGTH = 256;
/** A subject with more words than this is probably content. */
export const MAX_SUBJECT_WORDS = 8;

// Control characters, line and paragraph separators, and characters that change the direction of
// text.
const INVISIBLE =
  /[\u0000-\u001f\u007f-\u009f\u2028\u2029\u200e\u200f\u202a-\u202e\u2066-\u2069\ufeff]/;

/**
 * Validates an identifier (AEP-0003 §9.6).
 *
 * @throws {@link EmitterError} `invalid-identifier` if it isn't a well-formed string, is blank or
 * too long, or contains control characters
 */
export function validateIdentifier(
  name: string,
  value: unknown,
  maxLength: number = MAX_IDENTIFIER_LENGTH,
): string {
  const invalid = (problem: string): EmitterError =>
    new EmitterError('invalid-identifier', `the ${name} ${problem}`, { path: `$.${name}` });
  if (typeof value !== 'string') throw invalid('must be a string');
  if (value.trim() === '') throw invalid('must not be empty');
  if (value.length > maxLength) throw invalid(`must have at most ${maxLength} characters`);
  if (!value.isWellFormed()) throw invalid('must not contain a lone surrogate');
  if (INVISIBLE.test(value)) throw invalid('must not contain control characters');
  return value;
}

/**
 * Validates a subject. It's visible at every capture level, so it must be a short name rather than
 * content (AEP-0001 §12).
 */
export function validateSubject(value: unknown): string {
  const subject = validateIdentifier('subject', value, MAX_SUBJECT_LENGTH);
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
 * Shallow-copies an optional argument, so that a getter or proxy can't change its values after
 * validation. Throws `code` if it isn't an object.
 */
export function copyArgument<T extends object>(
  argument: T | undefined,
  code: EmitterErrorCode,
  path = '$',
): Partial<T> {
  const copy = ignoreErrors(() =>
    argument === undefined || isObject(argument) ? { ...argument } : undefined,
  );
  if (copy === undefined) throw new EmitterError(code, 'must be a plain object', { path });
  return copy as Partial<T>;
}
