// Which stored Events a subscription gets. Its replay and the search for its place have to agree.
import { setImmediate } from 'node:timers/promises';

import type { WireEvent } from '@aepkit/envelope';
import { attributesOf, hasSessionPrefix, headOf } from '@aepkit/envelope/internal';

import type { EventLog, LogOffset } from '../event-log.js';
import { type EventStep, replayRemaining } from '../log-order.js';
import type { Selection } from '../subscribe-request.js';
import { createHint } from './hint.js';

/** `epoch` is left out: a head has 0 where the Event has none, which a filter tells apart. */
const HEAD_KEYS: readonly string[] = ['type', 'source', 'session'];

/** Returns a function that finds the subscriptions that want an Event, and may have it. */
export function eventMatcher<T extends Selection & { readonly closed?: boolean }>(
  subscriptions: readonly T[],
): (wire: WireEvent) => readonly T[] {
  // Logs may parse Events lazily. The empty filter needs no attributes, and the usual ones need
  // only the head, if the log has one.
  const [first, second] = subscriptions;
  if (second === undefined && first?.filter.text === '{}' && first.prefixes === undefined) {
    return () => subscriptions;
  }
  const isHeadEnough = subscriptions.every(({ filter }) =>
    Object.keys(filter.source).every((key) => HEAD_KEYS.includes(key)),
  );
  return (wire) => {
    const attributes = isHeadEnough ? headOf(wire) : attributesOf(wire);
    return subscriptions.filter(
      ({ closed, filter, prefixes }) =>
        closed !== true &&
        (prefixes === undefined || hasSessionPrefix(attributes.session, prefixes)) &&
        filter.matches(attributes),
    );
  };
}

/** Yields the selected Events that a log still has between two offsets, at a replay's cost. */
export async function* readSelected(
  log: Pick<EventLog, 'replay' | 'findSessions'>,
  selection: Selection,
  after: LogOffset,
  upTo: LogOffset,
): AsyncGenerator<EventStep> {
  const match = eventMatcher([selection]);
  const hint = await createHint(log, [selection]);
  for await (const page of replayRemaining(log, after, upTo, { ...hint, skipEvicted: true })) {
    if (page !== 'gap') yield* page.filter(({ wire }) => match(wire).length > 0);
    await setImmediate();
  }
}
