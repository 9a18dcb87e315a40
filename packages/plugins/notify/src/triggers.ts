import { computeStatus, type Request, type SessionActivity, type Turn } from '@aepkit/activity';
import type { History, SessionSummary } from '@aepkit/history';
import { backgroundTimers, BoundedMap, delay } from '@aepkit/utils';

/** A reason to notify a person: a question that waits, or the end of a turn. */
export type Trigger = {
  readonly id: string;
  /** Id of the session in the history. */
  readonly sessionId: number;
  /** Name that a person gave to the session. */
  readonly name: string | null;
  readonly activity: SessionActivity;
  /** Milliseconds since 1970. */
  readonly since: number;
} & (
  | { readonly reason: 'asks-you'; readonly request: Request }
  | { readonly reason: 'your-turn' | 'failed'; readonly turn: Turn }
);

/** Older triggers cause no notification. They come from an import, or have waited on disk. */
const MAX_AGE_MS = 600_000;
/**
 * Triggers from this long before the start still count, because a hook call can itself start the
 * collector.
 */
const BEFORE_START_MS = 10_000;
/** Shortest time between two reads of the changes, in milliseconds. */
const PAUSE_MS = 250;
const MAX_KNOWN = 10_000;

/** Returns why a session needs a person now. */
export function findTriggers(
  { sessionId, activity, marks: { name, seenAt } }: SessionSummary,
  now: number,
): readonly Trigger[] {
  if (activity === undefined) return [];
  const session = { sessionId, name, activity };
  const { state } = computeStatus(activity, now);
  if (state === 'asks-you') {
    const waiting = activity.openRequests.filter(
      ({ expiresAt }) => expiresAt === null || expiresAt > now,
    );
    return waiting.map((request) => ({
      ...session,
      id: `${sessionId} ${request.event}`,
      reason: 'asks-you',
      since: request.askedAt,
      request,
    }));
  }

  const turn = activity.recentTurns.at(-1);
  // `seenAt` is when a person last looked at the session.
  if (typeof turn?.endedAt !== 'number' || turn.endedAt < seenAt) return [];
  const end = { ...session, id: `${sessionId} ${turn.endEvent}`, since: turn.endedAt, turn };
  // An agent in a script ends its session right after it fails, so a failure counts in any state.
  if (turn.outcome === 'failed') return [{ ...end, reason: 'failed' }];
  return turn.outcome === 'finished' && state === 'your-turn'
    ? [{ ...end, reason: 'your-turn' }]
    : [];
}

interface WatchOptions {
  /** Revision of the history after which changes count. */
  readonly since: number;
  readonly signal: AbortSignal;
  readonly onTrigger: (trigger: Trigger) => void;
  readonly onError: (error: unknown) => void;
}

/** Reports each new trigger once, until the signal is aborted. */
export function watchTriggers(
  history: History,
  { since, signal, onTrigger, onError }: WatchOptions,
): void {
  const known = new BoundedMap<true>(MAX_KNOWN);
  const startedAt = Date.now();
  let revision = since;
  let isReading = false;

  const reportNew = (sessions: readonly SessionSummary[]): void => {
    const now = Date.now();
    const earliest = Math.max(startedAt - BEFORE_START_MS, now - MAX_AGE_MS);
    for (const trigger of sessions.flatMap((summary) => findTriggers(summary, now))) {
      if (known.has(trigger.id) || trigger.since < earliest) continue;
      known.set(trigger.id, true);
      onTrigger(trigger);
    }
  };

  const read = async (): Promise<void> => {
    isReading = true;
    try {
      do {
        const changes = await history.changes(revision);
        revision = changes.revision;
        reportNew(changes.sessions);
      } while ((await delay(backgroundTimers, PAUSE_MS, signal)) && revision < history.revision());
    } finally {
      isReading = false;
    }
  };

  const stop = history.onChange(() => {
    if (!isReading) read().catch(onError);
  });
  signal.addEventListener('abort', stop);
  if (revision < history.revision()) read().catch(onError);
}
