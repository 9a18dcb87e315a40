import { utf8Length } from './bytes.js';
import { type CborReader } from './cbor-reader.js';
import { type CborWriter } from './cbor-writer.js';
import { invalidField, WeidaEncodeError } from './errors.js';
import { isUint, type Uint } from './integers.js';
import { CAP } from './limits.js';
import { filterIssue } from './topic-filter.js';

type TextField = keyof typeof CAP;

const CAP_CLAUSE: Readonly<Record<TextField, string>> = {
  endpoint: 'W-193',
  contentType: 'W-195',
  traceparent: 'W-196',
  tracestate: 'W-197',
  topic: 'W-198',
  filter: 'W-258',
  message: 'W-250',
};

/** Writes a text with its key. Throws if it is invalid. */
export function writeText(writer: CborWriter, key: number, field: TextField, value: unknown): void {
  if (typeof value !== 'string') throw invalidField(field, CAP_CLAUSE[field], 'not a text');
  writer.key(key);
  if (writer.text(value, CAP[field])) return;
  if (!value.isWellFormed()) throw invalidField(field, 'OPEN-1', 'half of a surrogate pair cannot be encoded');
  throw new WeidaEncodeError('too-long', field, CAP_CLAUSE[field], `more than ${CAP[field]} bytes`);
}

/** Writes an unsigned integer with its key. Throws if it is invalid. */
export function writeUint(writer: CborWriter, key: number, field: string, value: unknown): void {
  if (!isUint(value)) throw invalidField(field, 'W-125', 'the value must be an unsigned 64-bit integer, and a bigint above 2^53-1');
  writer.key(key);
  writer.uint(value);
}

/**
 * Writes a list of unsigned integers with its key, and returns its length. Throws if it is invalid. Reads each item once, because it could
 * be a getter.
 */
export function writeUints(writer: CborWriter, key: number, field: string, values: unknown, most = 64, clause = 'W-173', check?: (value: Uint, i: number) => void): number {
  if (!Array.isArray(values)) throw invalidField(field, 'W-125', 'not a list');
  const { length } = values;
  if (length > most) throw new WeidaEncodeError('too-long', field, clause, `more than ${most} items`);
  writer.key(key);
  writer.list(length);
  for (let i = 0; i < length; i++) {
    const value: unknown = values[i];
    if (!isUint(value)) throw invalidField(`${field}[${i}]`, 'W-125', 'the value must be an unsigned 64-bit integer');
    check?.(value, i);
    writer.uint(value);
  }
  return length;
}

/** Returns the first missing key. `seen` has a bit for each key that was read. */
export function missingKey(seen: number, required: number): number {
  for (let key = 0; key < required; key++) if ((seen & (1 << key)) === 0) return key;
  return -1;
}

/** Reads a topic filter and checks its syntax (weida §6.4). */
export function readFilter(reader: CborReader): string {
  const filter = reader.text(CAP.filter);
  const issue = filterIssue(filter);
  if (issue !== undefined) {
    const at = reader.at - utf8Length(filter.slice(issue.index));
    return reader.failAt(at, issue.code, issue.clause, issue.detail);
  }
  return filter;
}

/** Writes a topic filter with key 1. Throws if it is invalid. */
export function writeFilter(writer: CborWriter, filter: unknown): void {
  writeText(writer, 1, 'filter', filter);
  const issue = filterIssue(String(filter));
  if (issue !== undefined) throw invalidField('filter', issue.clause, issue.detail);
}
