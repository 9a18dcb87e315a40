import { EnvelopeError } from '@aepkit/envelope';
import { parseJson } from '@aepkit/envelope/internal';
import { resolveLimits } from '@aepkit/utils';

import { compileValue } from './compile-filter.js';
import { FilterError } from './errors.js';
import type { Filter } from './filter.js';
import { DEFAULT_LIMITS, type FilterLimits } from './limits.js';

/** Valid filters are only two levels deep, but allowing more gives more specific errors. */
const MAX_DEPTH = 16;

/**
 * Compiles an `attr-match` filter from JSON text, such as the decoded `filter` parameter of an SSE
 * request. The text is parsed as strictly as an Event: duplicate members are rejected, and integers
 * stay exact.
 *
 * @throws {@link FilterError} if the text isn't strict JSON, or the filter is invalid
 * @throws TypeError if it isn't a string
 */
export function parseFilter(text: string, limits: FilterLimits = {}): Filter {
  if (typeof text !== 'string') {
    throw new TypeError('pass the filter as JSON text. For an object, use compileFilter');
  }
  const { maxFilterBytes } = resolveLimits(limits, DEFAULT_LIMITS);
  return compileValue(readJson(text, maxFilterBytes), limits);
}

function readJson(text: string, maxBytes: number): unknown {
  try {
    return parseJson(text, { maxBytes, maxDepth: MAX_DEPTH, bigints: true });
  } catch (cause) {
    if (!(cause instanceof EnvelopeError)) throw cause;
    if (cause.code === 'too-large') {
      throw new FilterError('too-large', '$', `more than ${maxBytes} bytes`, { cause });
    }
    if (cause.code === 'duplicate-member') {
      throw new FilterError('duplicate-key', cause.path, 'the member occurs twice', { cause });
    }
    throw new FilterError('invalid-json', cause.path, `not strict JSON (${cause.code})`, { cause });
  }
}
