// Maps the ways a turn can end to the outcomes that users see.
import type { JsonObject } from '@aepkit/envelope';

import { type SessionActivity, stringAt } from './activity.js';
import type { Outcome, Turn } from './rows.js';

/** Display names. */
export const OUTCOME_NAMES: Readonly<Record<Outcome, string>> = {
  done: 'Done',
  stopped: 'Stopped',
  failed: 'Failed',
  crashed: 'Crashed',
  limited: 'Limit reached',
  interrupted: 'No result',
};

const TURN_OUTCOMES: Readonly<Record<Turn['outcome'], Outcome | null>> = {
  working: null,
  finished: 'done',
  cancelled: 'stopped',
  failed: 'failed',
  crashed: 'crashed',
  limited: 'limited',
  unfinished: 'interrupted',
};

/** Returns how a turn ended, or null if it's still open or there is none. */
export function toOutcome(outcome: Turn['outcome'] | undefined): Outcome | null {
  return outcome === undefined ? null : TURN_OUTCOMES[outcome];
}

/** A session's outcome is its latest turn's, except that resuming it clears a crash. */
export function toSessionOutcome(
  { readyAt, endedAt }: SessionActivity,
  turn: Pick<Turn, 'outcome' | 'endedAt'> | undefined,
): Outcome | null {
  const isResumed = turn?.outcome === 'crashed' && readyAt > (turn.endedAt ?? Infinity);
  if (!isResumed) return toOutcome(turn?.outcome);
  return endedAt === null ? null : 'interrupted';
}

/** Whether an outcome is shown in red. */
export function isTrouble(outcome: Outcome | null): outcome is 'failed' | 'crashed' | 'limited' {
  return outcome === 'failed' || outcome === 'crashed' || outcome === 'limited';
}

/** Returns whether a turn ended with an error, including a usage limit. */
export function endedInError(turn: Pick<Turn, 'outcome'> | null | undefined): boolean {
  return turn?.outcome === 'failed' || turn?.outcome === 'limited';
}

/**
 * How providers report an exhausted quota, budget or rate limit. A full context window or an
 * overlong response doesn't count, because waiting won't help.
 */
const USAGE_LIMIT = [
  /(?:rate|usage|spend(?:ing)?|session|weekly|daily|monthly|hour)[ _-]?limit/i,
  /\b(?:hit|reached) your (?:\w+ )?limit|\bout of (?:extra usage|credits)|too[ _]?many[ _]?requests/i,
  /(?:exceeded|exhausted|insufficient|no)[ _](?:\w+ ){0,3}(?:quota|capacity on)|quota[ _]?(?:exceeded|exhausted|reached)/i,
  /resource[ _]?exhausted|budget[ _]exceeded|billing_error|credit balance is too low/i,
  /^(?:\W*(?:API )?Error:? )?429\b|\b(?:status|code|HTTP)\W{1,3}429\b/i,
];
/** What Claude Code says when the server is throttling everyone. */
const SERVER_THROTTLING = /not your usage limit/i;

/** Tells a usage limit from other errors, given the data of `run.failed`. */
export function classifyError(data: JsonObject): 'failed' | 'limited' {
  const texts = [
    stringAt(data, 'reason'),
    stringAt(data, 'error', 'type'),
    stringAt(data, 'error', 'message'),
  ].filter((text) => text !== null);
  const matches = (pattern: RegExp): boolean => texts.some((text) => pattern.test(text));
  return USAGE_LIMIT.some(matches) && !matches(SERVER_THROTTLING) ? 'limited' : 'failed';
}
