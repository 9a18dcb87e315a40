// Removes the content that a caller may not see from sessions, rows and Events.
import type { Principal } from '@aepkit/access';
import { overviewOf } from '@aepkit/activity';
import type { Session } from '@aepkit/console/schemas';
import { RouteError } from '@aepkit/endpoint';
import type { WireEvent } from '@aepkit/envelope';
import type { HistoryReader, SessionSummary, StoredEvent } from '@aepkit/history';
import { gate } from '@aepkit/taxonomy';

/** Members of rows and sessions that can hold what people and agents wrote. */
const TEXTS = new Set(['prompt', 'answer', 'error', 'text', 'folder', 'branch', 'label']);

/**
 * Returns whether a caller may read content. A caller without a token may be another user of this
 * machine, so its `ceiling` limits the capture level.
 */
export function mayReadTexts({ ceiling = 'full' }: Principal): boolean {
  return ceiling === 'full';
}

/**
 * Throws RouteError `key-needed` unless a caller may read content. For queries by word or folder,
 * where even the number of hits reveals content.
 */
export function checkKey(reader: Principal): void {
  if (!mayReadTexts(reader)) {
    throw new RouteError(
      403,
      'key-needed',
      'words and folders need a key. Send a token, or open the page with: aep console',
    );
  }
}

/** Returns an Event as a caller may see it. */
export function eventFor({ ceiling = 'full' }: Principal, event: WireEvent): WireEvent {
  return gate(event, ceiling);
}

/**
 * Returns a value as a caller may see it. Without the right to content, the strings named in
 * {@link TEXTS} become null at any depth.
 */
export function visibleTo<T>(reader: Principal, value: T): T {
  if (mayReadTexts(reader)) return value;
  return JSON.parse(
    JSON.stringify(value, (name, member: unknown) =>
      TEXTS.has(name) && typeof member === 'string' ? null : member,
    ),
  ) as T;
}

/** Outcomes of questions that no longer wait. */
export const SETTLED: readonly string[] = ['answered', 'dismissed', 'auto', 'expired'];

/**
 * Returns a session for the API. Undefined until the history has derived its state, as after an
 * upgrade.
 */
export function viewSession(
  { key, activity, marks: { name, pinned, seenAt } }: SessionSummary,
  now: number,
  reader: Principal,
): Session | undefined {
  return (
    activity && {
      key,
      pinned,
      seenAt,
      ...overviewOf(visibleTo(reader, { ...activity, label: name ?? activity.label }), now, seenAt),
    }
  );
}

/** Returns sessions for the API, by their keys in the history. Unknown keys are left out. */
export async function viewSessions(
  history: HistoryReader,
  keys: Iterable<number>,
  reader: Principal,
): Promise<Session[]> {
  const summaries = await Promise.all(Array.from(keys, (key) => history.sessions({ key })));
  return summaries.flat().flatMap((summary) => viewSession(summary, Date.now(), reader) ?? []);
}

/** Returns an Event of a session. Undefined if the session has none with this id. */
export async function eventOfSession(
  history: HistoryReader,
  key: number,
  id: string,
): Promise<StoredEvent | undefined> {
  const [summary] = await history.sessions({ key });
  const stored = summary && (await history.event(summary.source, id));
  return stored?.event.session === summary?.session ? stored : undefined;
}
