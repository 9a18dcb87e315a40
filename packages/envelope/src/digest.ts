import type { JsonValue } from '@aepkit/utils';
import { sha256 } from '@noble/hashes/sha2.js';
import { bytesToHex, utf8ToBytes } from '@noble/hashes/utils.js';
import canonicalize from 'canonicalize';

import { EnvelopeError } from './errors.js';
import { jsonIssue } from './json-issue.js';

const DIGEST_BYTES = 16;

/**
 * Returns the canonical JSON text of a value (RFC 8785): sorted members, no white space, one form
 * for each number.
 *
 * Throws {@link EnvelopeError}: `not-json` for a value without a JSON form, such as a `bigint`, or
 * `lone-surrogate`.
 */
export function canonicalJson(value: JsonValue): string {
  // `Infinity` is the maximum depth. `built` also checks for values that only code can create, such
  // as `NaN`.
  const issue = jsonIssue(value, Infinity, 'built');
  if (issue !== undefined) throw new EnvelopeError(issue);
  return String(canonicalize(value));
}

/**
 * Returns the digest of original content for the `*_digest` members (AEP-0003 §9.3): SHA-256 of the
 * canonical JSON text in UTF-8, first 16 bytes, as 32 lower-case hex characters. A string is
 * digested in its JSON form, with quotes.
 *
 * Use it to compare content, not to hide it. Content with few possible values can be guessed.
 *
 * Throws like {@link canonicalJson}.
 *
 * @example
 * digest({ b: 1, a: 2 }) === digest({ a: 2, b: 1 })   // true
 */
export function digest(value: JsonValue): string {
  return bytesToHex(sha256(utf8ToBytes(canonicalJson(value))).subarray(0, DIGEST_BYTES));
}
