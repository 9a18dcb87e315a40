import { parsePrefixes, PREFIXES_SHAPE } from '@aepkit/binding/internal';
import type { Checksum } from '@aepkit/client/internal';
import { prefixRoot } from '@aepkit/envelope/internal';
import { toFilter } from '@aepkit/hub/internal';
import { isCount, own } from '@aepkit/utils';

import { httpError } from '../../http-statuses.js';
import type { Consumer } from './registry.js';

/** The first character keeps a name from looking like a flag. */
const NAME = /^[a-z\d][\w./-]{0,63}$/i;
/** With its quotes escaped, it has to fit into a text of the log's `names`. */
const MAX_SELECTION_LENGTH = 16_000;

type Body = Readonly<Record<string, unknown>>;

/** Which Events a consumer reads. */
export type Selection = Pick<Consumer, 'filter' | 'prefixes'>;

export function parseName(name: string | undefined): string {
  if (name !== undefined && NAME.test(name)) return name;
  throw httpError(
    'invalid-request',
    'a name has up to 64 letters, digits and ._-/, and starts with a letter or digit',
  );
}

/** A filter that differs only in its order or spacing gives the same selection. */
export function parseSelection({ filter = '{}', prefixes }: Body): Selection {
  const selection = {
    filter: toFilter(typeof filter === 'string' ? { text: filter } : { value: filter }).text,
    prefixes: prefixes === undefined ? undefined : sortPrefixes(prefixes),
  };
  if (JSON.stringify(selection).length <= MAX_SELECTION_LENGTH) return selection;
  throw httpError('too-large', `a name's filter can have up to ${MAX_SELECTION_LENGTH} characters`);
}

function sortPrefixes(value: unknown): string[] {
  const prefixes = parsePrefixes(value);
  if (prefixes !== undefined) {
    return [...new Set(prefixes.map(prefixRoot))].sort().map((root) => `${root}/`);
  }
  throw httpError('invalid-request', `prefixes must be ${PREFIXES_SHAPE}`);
}

export function describeSelection({ filter, prefixes }: Selection): string {
  const under = prefixes === undefined ? '' : ` under ${JSON.stringify(prefixes)}`;
  return (filter === '{}' ? 'all Events' : filter) + under;
}

export function parseSave({ id, cursor = '', handled }: Body) {
  if (
    typeof id === 'string' &&
    typeof cursor === 'string' &&
    (handled === undefined || isChecksum(handled))
  ) {
    return { id, cursor, handled };
  }
  throw httpError('invalid-request', 'id and cursor must be strings, and handled a checksum');
}

function isChecksum(value: unknown): value is Checksum {
  const sums = [own(value, 'all'), own(value, 'withoutControl')];
  return isCount(own(value, 'count')) && sums.every((sum) => typeof sum === 'string');
}
