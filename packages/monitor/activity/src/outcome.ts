// How turns end, in the words that people see.
import type { JsonObject } from '@aepkit/envelope';

import { type SessionActivity, stringAt } from './activity.js';
import type { Outcome, Turn } from './rows.js';

/** Names of the outcomes for people. */
export const OUTCOME_NAMES: Readonly<Record<Outcome, string>> = {
  done: 'Done',
  stopped: 'Stopped',
  failed: 'Failed',
  crashed: 'Crashed',
  limited: 'Limit reached',
  interrupted: 'Interrupted',
};

const BY_TURN: Readonly<Record<Turn['outcome'], Outcome | null>> = {
  working: null,
  finished: 'done',
  cancelled: 'stopped',
  failed: 'failed',
  crashed: 'crashed',
  limited: 'limited',
  unfinished: 'interrupted',
};

/** Returns how a turn has ended. Null while it's open, and without a turn. */
export function toOutcome(outcome: Turn['outcome'] | undefined): Outcome | null {
  return outcome === undefined ? null : BY_TURN[outcome];
}

/** Returns the outcome of a session, from that of its latest turn. Resuming it clears a crash. */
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

/** Whether the agent has ended a turn with an error. A usage limit is one. */
export function endedInError(turn: Pick<Turn, 'outcome'> | null | undefined): boolean {
  return turn?.outcome === 'failed' || turn?.outcome === 'limited';
}

/**
 * How providers say that a quota, a budget or a rate is used up. A full context window and the
 * maximum length of an answer are other limits: waiting doesn't lift them.
 */
const USAGE_LIMIT = [
  /(?:rate|usage|spend(?:ing)?|session|weekly|daily|monthly|hour)[ _-]?limit/i,
  /\b(?:hit|reached) your (?:\w+ )?limit|\bout of (?:extra usage|credits)|too[ _]?many[ _]?requests/i,
  /(?:exceeded|exhausted|insufficient|no)[ _](?:\w+ ){0,3}(?:quota|capacity on)|quota[ _]?(?:exceeded|exhausted|reached)/i,
  /resource[ _]?exhausted|budget[ _]exceeded|billing_error|credit balance is too low/i,
  /^(?:\W*(?:API )?Error:? )?429\b|\b(?:status|code|HTTP)\W{1,3}429\b/i,
];
/** Claude Code's words for a server that throttles everyone. */
const NOT_YOURS = /not your usage limit/i;

/** Returns whether the data of `run.failed` tells of a usage limit, or of another error. */
export function classifyError(data: JsonObject): 'failed' | 'limited' {
  const texts = [
    stringAt(data, 'reason'),
    stringAt(data, 'error', 'type'),
    stringAt(data, 'error', 'message'),
  ].filter((text) => text !== null);
  const says = (pattern: RegExp): boolean => texts.some((text) => pattern.test(text));
  return USAGE_LIMIT.some(says) && !says(NOT_YOURS) ? 'limited' : 'failed';
}
