import { parsePrefixes, PREFIXES_SHAPE } from '@aepkit/binding/internal';
import type { WireEvent } from '@aepkit/envelope';
import { hasSessionPrefix, headOf, isExplicitPrefix } from '@aepkit/envelope/internal';

import { type filterCommand, type FlagsOf, toFilter, UsageError } from './command.js';
import type { NamedSession } from './local-server.js';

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
 * @param resolve looks up any other `--session`, which may be a number or a short id
 * @throws {@link CliError} if the flags conflict
 */
export async function selectEvents(
  flags: FlagsOf<typeof filterCommand>,
  resolve?: (name: string) => Promise<NamedSession | undefined> | undefined,
): Promise<EventSelection> {
  const { session = [], ...others } = flags;
  const given = session.filter(isExplicitPrefix);
  const named = await Promise.all(
    session
      .filter((name) => !given.includes(name))
      .map(async (name): Promise<NamedSession> => (await resolve?.(name)) ?? { session: name }),
  );
  const names = named.map((each) => each.session);
  const needsPrefix = given.length > 0 || names.some(isExplicitPrefix);
  function isInSessions(wire: WireEvent): boolean {
    const { session: name, source, seq } = headOf(wire);
    // A command has no `seq`, and its source is whoever sent it.
    const isOwn = (each: NamedSession): boolean =>
      each.session === name && (seq === undefined || (each.source ?? source) === source);
    return hasSessionPrefix(name, given) || named.some(isOwn);
  }
  if (!needsPrefix) {
    const filter = toFilter(names.length === 0 ? others : { ...others, session: names });
    return {
      filter,
      prefix: undefined,
      isInSessions: names.length === 0 ? () => true : isInSessions,
    };
  }

  // A filter would intersect the names with the prefixes, so they travel as prefixes too.
  const prefix = [...given, ...names];
  if (parsePrefixes(prefix) === undefined) {
    throw new UsageError(`with a prefix, the values of --session must be ${PREFIXES_SHAPE}`);
  }
  return { filter: toFilter(others), prefix, isInSessions };
}
