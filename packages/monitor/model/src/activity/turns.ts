// Tracks turns from start to end.
import type { AepEvent } from '@aepkit/envelope';
import { ownString } from '@aepkit/utils';

import { numberAt, type SessionActivity, type Step, stringAt } from './activity.js';
import { endedInError } from './outcome.js';
import { NO_TOKENS, NO_WORK, type Turn } from './rows.js';
import { updateFirstPrompt } from './title.js';

/** An Event that belongs to an older turn needs {@link recallTurn} first. */
const MAX_RECENT_TURNS = 4;

/** The totals that are kept both per session and per turn. */
type Total = 'calls' | 'failedCalls' | 'toolMs' | 'waitedMs';

/** Returns the turn for an Event's run, or the latest turn if it doesn't name one. */
export function findTurn({ activity, event }: Step): Turn | undefined {
  return event.run === undefined
    ? activity.recentTurns.at(-1)
    : activity.recentTurns.findLast(({ run }) => run === event.run);
}

/**
 * Returns an Event's run if its turn may have been evicted from the activity, since transcripts can
 * deliver tokens and subagents' calls for any turn. Look up the latest row with this run, and pass
 * it to {@link recallTurn} before adding the Event.
 */
export function findForgottenRun(
  activity: SessionActivity,
  { type, run }: AepEvent,
): string | undefined {
  const { turns, recentTurns } = activity;
  if (type === 'run.started' || turns === recentTurns.length) return undefined;
  return recentTurns.some((turn) => turn.run === run) ? undefined : run;
}

/** Inserts a turn into an activity, evicting the oldest one if needed. */
export function recallTurn({ recentTurns }: SessionActivity, turn: Turn): void {
  // An imported turn can be older than those in the list.
  const isBefore = ({ startedAt, number }: Turn): boolean =>
    startedAt < turn.startedAt || (startedAt === turn.startedAt && number < turn.number);
  const index = recentTurns.findLastIndex(isBefore) + 1;
  recentTurns.splice(index, 0, turn);
  // Drop the oldest turn, but not this one: its Events are still to come.
  if (recentTurns.length > MAX_RECENT_TURNS) recentTurns.splice(index === 0 ? 1 : 0, 1);
}

/** Adds to a session's total, and to the turn's if it's still in the activity. */
export function addToTotal(
  { activity, changed }: Step,
  turnNumber: number | null,
  total: Total,
  amount: number,
): void {
  activity[total] += amount;
  const turn = activity.recentTurns.find(({ number }) => number === turnNumber);
  if (turn === undefined) return;
  turn[total] += amount;
  changed({ kind: 'turn', row: turn });
}

/** Handles `run.started`. */
export function startTurn(step: Step): void {
  // Without a run, `findTurn` would return the previous turn.
  const existingTurn = step.event.run === undefined ? undefined : findTurn(step);
  const turn = existingTurn ?? addTurn(step, step.time);
  turn.prompt = stringAt(step.data, 'prompt') ?? turn.prompt;
  turn.startEvent ??= step.event.id;
  setOutcome(step, turn, 'working');
  if (stringAt(step.data, 'trigger') === 'agent') rememberNotice(step, turn);
  else updateFirstPrompt(step, ownString(step.data, 'prompt'));
}

function rememberNotice({ activity }: Step, turn: Turn): void {
  const previousTurn = activity.recentTurns.at(-2);
  if (turn !== activity.recentTurns.at(-1) || previousTurn === undefined) return;
  activity.notice = { turn: turn.number, prompt: findUserPrompt(activity, previousTurn) };
}

/** Returns a turn's prompt or, if a notice started it, the user's previous prompt. */
export function findUserPrompt({ notice }: SessionActivity, turn: Readonly<Turn>): string | null {
  return notice?.turn === turn.number ? notice.prompt : turn.prompt;
}

/** Handles `x.*.run.prompt`, which supplies the prompt for a turn that started without one. */
export function setLatePrompt(step: Step): void {
  const turn = findTurn(step);
  if (turn?.prompt !== null) return;
  turn.prompt = stringAt(step.data, 'prompt');
  turn.startEvent = step.event.id;
  updateFirstPrompt(step, ownString(step.data, 'prompt'));
  step.changed({ kind: 'turn', row: turn });
}

/**
 * Marks a call's turn as working. It's added if its start is missing, and reopened if
 * {@link endOpenTurns} ended it as `unfinished`.
 */
export function continueTurn(step: Step): void {
  const turn = findTurn(step);
  if (turn === undefined && step.event.run !== undefined) {
    setOutcome(step, addTurn(step, step.time), 'working');
  }
  // A call that an import adds from before the turn's end doesn't reopen it.
  const wasAssumedOver = turn?.outcome === 'unfinished' && turn.endEvent === null;
  if (wasAssumedOver && step.time >= (turn.endedAt ?? 0)) setOutcome(step, turn, 'working');
}

type FinalOutcome = Exclude<Turn['outcome'], 'working'>;

/**
 * Handles `run.finished`, `run.failed`, `run.cancelled`. Requests stay open: a subagent in the
 * background can still ask, and only the agent closes a request (AEP-0002 §7.2).
 */
export function endTurn(step: Step, outcome: FinalOutcome): void {
  const { data, time } = step;
  const turn = findTurn(step) ?? addTurn(step, time - (numberAt(data, 'duration_ms') ?? 0));
  if (turn.endEvent === null) setTurnEnd(step, turn, outcome);
}

/** Makes the step's Event the end of the turn, replacing any earlier end. */
export function setTurnEnd(step: Step, turn: Turn, outcome: FinalOutcome): void {
  const { event, data } = step;
  const lastMessage = turn.endEvent === null && outcome === 'finished' ? turn.answer : null;
  turn.endEvent = event.id;
  turn.answer = stringAt(data, 'summary') ?? lastMessage;
  turn.error = endedInError({ outcome })
    ? (stringAt(data, 'error', 'message') ?? stringAt(data, 'reason'))
    : null;
  setOutcome(step, turn, outcome);
}

/**
 * Ends open turns as unfinished, except for those that started after the Event, since an import
 * delivers old Events after newer ones.
 */
export function endOpenTurns(step: Step): void {
  for (const turn of step.activity.recentTurns) {
    if (turn.outcome === 'working' && turn.startedAt <= step.time) {
      setOutcome(step, turn, 'unfinished');
    }
  }
}

/** Once a turn ends, its running calls count as unfinished and its held calls as denied. */
function setOutcome({ activity, time, changed }: Step, turn: Turn, outcome: Turn['outcome']): void {
  turn.outcome = outcome;
  turn.endedAt = outcome === 'working' ? null : time;
  changed({ kind: 'turn', row: turn });
  if (outcome === 'working') return;

  for (const call of activity.openCalls) {
    if (call.turn !== turn.number || !['running', 'held'].includes(call.outcome)) continue;
    call.outcome = call.outcome === 'held' ? 'denied' : 'unfinished';
    changed({ kind: 'call', row: call });
  }
}

function addTurn({ activity, event }: Step, startedAt: number): Turn {
  activity.turns += 1;
  const turn: Turn = {
    number: activity.turns,
    run: event.run ?? null,
    startedAt,
    endedAt: null,
    outcome: 'working',
    prompt: null,
    answer: null,
    error: null,
    startEvent: null,
    endEvent: null,
    calls: 0,
    failedCalls: 0,
    toolMs: 0,
    waitedMs: 0,
    ...NO_TOKENS,
    ...NO_WORK,
  };
  recallTurn(activity, turn);
  return turn;
}
