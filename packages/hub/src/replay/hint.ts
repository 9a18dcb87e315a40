// Tells the log which Events a replay wants, so that it can skip the others.
import { SEVERITIES, type Severity } from '@aepkit/envelope';
import { defined } from '@aepkit/utils';

import type { EventLog, ReplayHint } from '../event-log.js';
import type { Selection } from '../subscribe-request.js';

/**
 * Also restricts a replay to the sessions that a token may read. A connection's subscriptions all
 * have the same principal and senders.
 */
export async function createHint(
  log: Pick<EventLog, 'findSessions'>,
  subscriptions: readonly Selection[],
): Promise<ReplayHint> {
  const [first] = subscriptions;
  const types = union(subscriptions.map(({ filter }) => toTypePrefixes(filter)));
  const prefixes = union(subscriptions.map((subscription) => subscription.prefixes));
  let sessions = union(subscriptions.map(({ filter }) => filter.sessions));
  if (first?.senders !== undefined) {
    const own = (await log.findSessions?.(first.senders)) ?? [];
    sessions = new Set(own.filter((session) => sessions?.has(session) !== false));
  }
  return defined({
    sessions,
    sessionPrefixes: prefixes && [...prefixes],
    typePrefixes: types && [...types],
    severities: union(subscriptions.map(({ filter }) => toSeverities(filter))),
  });
}

/** `undefined` stands for all values. */
function union<T>(lists: readonly (Iterable<T> | undefined)[]): Set<T> | undefined {
  return lists.includes(undefined) ? undefined : new Set(lists.flatMap((list = []) => [...list]));
}

function toTypePrefixes({ source }: Selection['filter']): string[] | undefined {
  if (source.type === undefined) return undefined;
  const types = [source.type].flat().filter((type) => typeof type === 'string');
  return types.map((type) => type.replace('*', ''));
}

function toSeverities(filter: Selection['filter']): Severity[] | undefined {
  if (filter.source.severity === undefined) return undefined;
  return SEVERITIES.filter((severity) =>
    filter.explain({ severity }).clauses.some(({ key, matches }) => key === 'severity' && matches),
  );
}
