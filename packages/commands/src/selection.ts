import { parsePrefixes, PREFIXES_SHAPE } from '@aepkit/binding/internal';
import type { WireEvent } from '@aepkit/envelope';
import { hasSessionPrefix, headOf, isExplicitPrefix } from '@aepkit/envelope/internal';

import { type filterCommand, type FlagsOf, toFilter, UsageError } from './command.js';
import type { Context } from './context.js';
import { expandSessionIds } from './session-ids.js';

/** The Events that the filter flags select. */
export interface EventSelection {
  /** JSON text of an attr-match filter. */
  readonly filter: string | undefined;
  /** For the client's option. It may cover more sessions than were asked for. */
  readonly prefix: readonly string[] | undefined;
  /** Checks the part of `--session` that a filter can't express. */
  readonly isInSessions: (wire: WireEvent) => boolean;
}

/**
 * Reads the filter flags. A `--session` that ends in a slash is a prefix.
 *
 * @param context needed to expand short session ids
 * @throws {@link CliError} if the flags conflict
 */
export async function selectEvents(
  flags: FlagsOf<typeof filterCommand>,
  context?: Context,
): Promise<EventSelection> {
  const { session = [], ...others } = flags;
  const given = session.filter(isExplicitPrefix);
  const named = { ...others, session: session.filter((name) => !given.includes(name)) };
  const { session: names } = context === undefined ? named : await expandSessionIds(context, named);
  if (given.length === 0) {
    const filter = toFilter(names.length === 0 ? others : { ...others, session: names });
    return { filter, prefix: undefined, isInSessions: () => true };
  }

  // A filter would intersect the names with the prefixes, so they travel as prefixes too.
  const prefix = [...given, ...names];
  if (parsePrefixes(prefix) === undefined) {
    throw new UsageError(`with a prefix, the values of --session must be ${PREFIXES_SHAPE}`);
  }
  return {
    filter: toFilter(others),
    prefix,
    isInSessions(wire) {
      const { session: name } = headOf(wire);
      return hasSessionPrefix(name, given) || (name !== undefined && names.includes(name));
    },
  };
}
