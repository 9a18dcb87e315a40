// Helpers for commands that read logs directly, without a collector.
import { FilterError, parseFilter } from '@aepkit/attr-match';
import type { WireEvent } from '@aepkit/envelope';

import { UsageError } from '../command.js';

/** Maximum length of a line for `import` and `tail`, in bytes. The collector has its own limit. */
export const MAX_LINE_BYTES = 67_108_864;

/**
 * Compiles a filter into a predicate.
 *
 * @throws {@link CliError} if the filter is invalid
 */
export function createMatcher(text = '{}'): (wire: WireEvent) => boolean {
  try {
    const filter = parseFilter(text);
    return ({ event }) => filter.matches(event);
  } catch (error) {
    if (!(error instanceof FilterError)) throw error;
    throw new UsageError(`invalid filter: ${error.message}. Check your filter flags with --help`);
  }
}
