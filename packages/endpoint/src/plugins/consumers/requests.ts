import { parsePrefixes, PREFIXES_SHAPE } from '@aepkit/binding/internal';
import { type Checksum, HOLD_MS } from '@aepkit/client/internal';
import { timeMs } from '@aepkit/envelope';
import { isRfc3339, prefixRoot } from '@aepkit/envelope/internal';
import { toFilter } from '@aepkit/hub/internal';
import { isCount, own } from '@aepkit/utils';

import { httpError } from '../../http-statuses.js';
import type { Consumer } from './registry.js';

/** The first character keeps a name from looking like a flag. */
const NAME = /^[a-z\d][\w./-]{0,63}$/i;
/** How others refer to the name of a token with a prefix. */
const TOKEN_SUFFIX = /@[\w.-]{1,64}$/;
const HOLDER = /^[\w-]{1,40}$/;

type Body = Readonly<Record<string, unknown>>;

/** Which Events a consumer has asked for. */
export type Interest = Pick<Consumer, 'filter' | 'prefixes'>;

export function parseName(name: string | undefined): string {
  if (name !== undefined && NAME.test(name)) return name;
  throw invalid('a name has up to 64 letters, digits and ._-/, and starts with a letter or digit');
}

/** Also takes `NAME@TOKEN`, as listed. */
export function parseListedName(name = ''): string {
  parseName(name.replace(TOKEN_SUFFIX, ''));
  return name;
}

export function parseOpen(body: Body) {
  const { filter = '{}', prefixes, since, holder, holdMs = HOLD_MS.min } = body;
  if (!isCount(holdMs) || holdMs < HOLD_MS.min || holdMs > HOLD_MS.max) {
    throw invalid(`holdMs must be a whole number from ${HOLD_MS.min} to ${HOLD_MS.max}`);
  }
  // A filter that differs only in its order or spacing is the same.
  const interest: Interest = {
    filter: toFilter(typeof filter === 'string' ? { text: filter } : { value: filter }).text,
    prefixes: prefixes === undefined ? undefined : sortPrefixes(prefixes),
  };
  return {
    interest,
    since: since === undefined ? undefined : parseSince(since),
    holder: parseHolder(holder),
    holdMs,
    wait: parseFlag(body, 'wait') ?? false,
    create: parseFlag(body, 'create') ?? true,
  };
}

export function parseSave(body: Body) {
  const { id, holder, cursor = '', handled } = body;
  if (
    typeof id === 'string' &&
    typeof cursor === 'string' &&
    (handled === undefined || isChecksum(handled))
  ) {
    // Without a holder, a save mustn't renew the hold of one that has died.
    const release = holder === undefined || parseFlag(body, 'release') === true;
    return { id, holder: parseHolder(holder), cursor, handled, release };
  }
  throw invalid('id and cursor must be strings, and handled a checksum');
}

export function parseReset(body: Body) {
  return { since: parseSince(body.since), skip: parseFlag(body, 'skip') ?? false };
}

export function describeInterest({ filter, prefixes }: Interest): string {
  const under = prefixes === undefined ? '' : ` under ${JSON.stringify(prefixes)}`;
  return (filter === '{}' ? 'all Events' : filter) + under;
}

function sortPrefixes(value: unknown): string[] {
  const prefixes = parsePrefixes(value);
  if (prefixes === undefined) throw invalid(`prefixes must be ${PREFIXES_SHAPE}`);
  return [...new Set(prefixes.map(prefixRoot))].sort().map((root) => `${root}/`);
}

function parseSince(since: unknown): number | 'now' {
  if (since === 'now' || (typeof since === 'number' && Number.isFinite(since))) return since;
  if (typeof since === 'string' && isRfc3339(since)) return timeMs(since);
  throw invalid('since must be "now", Unix milliseconds, or a time such as 2026-01-31T08:00:00Z');
}

function parseHolder(holder: unknown): string | undefined {
  if (holder === undefined || (typeof holder === 'string' && HOLDER.test(holder))) return holder;
  throw invalid('holder must be 1 to 40 letters, digits, _ and -, such as a random UUID');
}

function parseFlag(body: Body, name: string): boolean | undefined {
  const value = body[name];
  if (value === undefined || typeof value === 'boolean') return value;
  throw invalid(`${name} must be true or false`);
}

function isChecksum(value: unknown): value is Checksum {
  const sums = [own(value, 'all'), own(value, 'withoutControl')];
  const count = own(value, 'count');
  return isCount(count) && count > 0 && sums.every((sum) => typeof sum === 'string');
}

function invalid(message: string): Error {
  return httpError('invalid-request', message);
}
