import { isTrusted } from '@aepkit/access/internal/principal';
import type { History, SessionSummary } from '@aepkit/history';
import {
  CHECKER_AGENT,
  computeStatus,
  endedInError,
  findWaitingRequests,
  type Request,
  type SessionActivity,
  type Turn,
} from '@aepkit/model/activity';
import { backgroundTimers, BoundedMap, delay } from '@aepkit/utils';

import { findAskingSessions } from '../core/index.js';

/** A reason to notify the user: an open request, or the end of a turn. */
export type Trigger = {
  readonly id: string;
  /** The session's number in the history. */
  readonly sessionId: number;
  readonly sender: string;
  /** The title that the user gave the session. */
  readonly name: string | null;
  readonly activity: SessionActivity;
  /** In Unix milliseconds. */
  readonly since: number;
} & (
  | { readonly reason: 'asks-you'; readonly request: Request }
  | { readonly reason: 'your-turn' | 'failed'; readonly turn: Turn }
);

/** Turns that ended longer ago come from an import or a spool, and aren't announced. */
const MAX_AGE_MS = 600_000;
/** A request stays urgent while it's open, unless its agent is long gone. */
const MAX_REQUEST_AGE_MS = 86_400_000;
/** How many of the latest open requests to check at startup. */
const MAX_EARLIER_REQUESTS = 200;
/** Turns that ended just before startup still count, since a hook call can start the monitor. */
const BEFORE_START_MS = 10_000;
/** The minimum interval between reads. */
const THROTTLE_MS = 250;
const MAX_REPORTED_IDS = 10_000;

export function toTriggerId(sessionId: number, event: string | null): string {
  return `${sessionId} ${event}`;
}

/** Returns the reasons why a session needs attention now. */
function findTriggers(
  { sessionId, sender, activity, marks: { name } }: SessionSummary,
  now: number,
): readonly Trigger[] {
  if (activity === undefined || activity.agent === CHECKER_AGENT || !isTrusted(sender)) return [];
  const session = { sessionId, sender, name, activity };
  const { state } = computeStatus(activity, now);
  if (state === 'asks-you') {
    return findWaitingRequests(activity, now).map((request) => ({
      ...session,
      id: toTriggerId(sessionId, request.event),
      reason: 'asks-you',
      since: request.askedAt,
      request,
    }));
  }

  const turn = activity.recentTurns.at(-1);
  if (typeof turn?.endedAt !== 'number') return [];
  const end = { ...session, id: toTriggerId(sessionId, turn.endEvent), since: turn.endedAt, turn };
  // An agent in a script ends its session right after it fails, so a failure counts in any state.
  if (endedInError(turn)) return [{ ...end, reason: 'failed' }];
  // Anyone who resumed the session already knows about its crash.
  if (turn.outcome === 'crashed' && state === 'ended') return [{ ...end, reason: 'failed' }];
  return turn.outcome === 'finished' && state === 'your-turn'
    ? [{ ...end, reason: 'your-turn' }]
    : [];
}

/**
 * Returns whether a trigger still applies. A turn's end doesn't once the user has seen it, which is
 * judged by offset because clocks can jump.
 */
export async function isStillNeeded(history: History, trigger: Trigger): Promise<boolean> {
  const [summary] = await history.sessions({ sessionId: trigger.sessionId });
  if (summary === undefined) return false;
  if (!findTriggers(summary, Date.now()).some(({ id }) => id === trigger.id)) return false;
  if (trigger.reason === 'asks-you') return true;

  const end = await history.event(summary.source, trigger.turn.endEvent ?? '');
  return end !== undefined && end.offset > summary.seenOffset;
}

interface WatchOptions {
  /** The history revision after which changes count. */
  readonly since: number;
  /** Open requests made after this time, in Unix milliseconds, are reported at startup. */
  readonly askedSince: number;
  readonly signal: AbortSignal;
  readonly onTrigger: (trigger: Trigger) => void;
  readonly onError: (error: unknown) => void;
}

/** Reports each new trigger once, until the signal is aborted. */
export function watchTriggers(
  history: History,
  { since, askedSince, signal, onTrigger, onError }: WatchOptions,
): void {
  const reportedIds = new BoundedMap<true>(MAX_REPORTED_IDS);
  const startedAt = Date.now();
  let revision = since;
  let isReading = false;

  const reportNew = (sessions: readonly SessionSummary[]): void => {
    const now = Date.now();
    const earliestEnd = Math.max(startedAt - BEFORE_START_MS, now - MAX_AGE_MS);
    const earliestRequest = Math.max(askedSince, now - MAX_REQUEST_AGE_MS);
    for (const trigger of sessions.flatMap((summary) => findTriggers(summary, now))) {
      const earliest = trigger.reason === 'asks-you' ? earliestRequest : earliestEnd;
      if (reportedIds.has(trigger.id) || trigger.since < earliest) continue;
      reportedIds.set(trigger.id, true);
      onTrigger(trigger);
    }
  };

  const readChanges = async (): Promise<void> => {
    isReading = true;
    try {
      do {
        const changes = await history.changes(revision);
        revision = changes.revision;
        reportNew(changes.sessions);
      } while (
        (await delay(backgroundTimers, THROTTLE_MS, signal)) &&
        revision < history.revision()
      );
    } finally {
      isReading = false;
    }
  };

  const unsubscribe = history.onChange(() => {
    if (!isReading) readChanges().catch(onError);
  });
  signal.addEventListener('abort', unsubscribe);
  if (revision < history.revision()) readChanges().catch(onError);
  findAskingSessions(history, MAX_EARLIER_REQUESTS).then(reportNew).catch(onError);
}
