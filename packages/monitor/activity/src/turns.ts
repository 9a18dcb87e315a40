// Keeps track of turns. A `Step` has the Event that is being added, and the `activity` that it
// changes: the state of its session.
import type { AepEvent } from '@aepkit/envelope';
import { ownString } from '@aepkit/utils';

import { numberAt, type SessionActivity, type Step, stringAt } from './activity.js';
import { endedInError } from './outcome.js';
import { NO_TOKENS, NO_WORK, type Turn } from './rows.js';
import { notePrompt } from './title.js';

/** Number of turns in an activity. An Event of an older one needs {@link recallTurn}. */
const MAX_RECENT_TURNS = 4;

/** A number that both a session and each of its turns add up. */
type Total = 'calls' | 'failedCalls' | 'toolMs' | 'waitedMs';

/** Returns the turn of an Event: the one of its run, or the latest one if it names no run. */
export function findTurn({ activity, event }: Step): Turn | undefined {
  return event.run === undefined
    ? activity.recentTurns.at(-1)
    : activity.recentTurns.findLast(({ run }) => run === event.run);
}

/**
 * Returns the run of an Event if its turn may have left the activity. Transcripts bring tokens and
 * the calls of subagents for any turn. Look for the latest row with this run, and pass it to
 * {@link recallTurn} before you add the Event.
 */
export function findForgottenRun(
  activity: SessionActivity,
  { type, run }: AepEvent,
): string | undefined {
  const { turns, recentTurns } = activity;
  if (type === 'run.started' || turns === recentTurns.length) return undefined;
  return recentTurns.some((turn) => turn.run === run) ? undefined : run;
}

/** Puts a turn into an activity, in place of the oldest one if there is no room. */
export function recallTurn({ recentTurns }: SessionActivity, turn: Turn): void {
  // An imported turn can be older than those in the list.
  const isBefore = ({ startedAt, number }: Turn): boolean =>
    startedAt < turn.startedAt || (startedAt === turn.startedAt && number < turn.number);
  const at = recentTurns.findLastIndex(isBefore) + 1;
  recentTurns.splice(at, 0, turn);
  // Drop the oldest turn, but not this one: its Events are still to come.
  if (recentTurns.length > MAX_RECENT_TURNS) recentTurns.splice(at === 0 ? 1 : 0, 1);
}

/** Adds to a total of the session, and to that of a turn if it is a recent one. */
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
  const known = step.event.run === undefined ? undefined : findTurn(step);
  const turn = known ?? addTurn(step, step.time);
  turn.prompt = stringAt(step.data, 'prompt') ?? turn.prompt;
  turn.startEvent ??= step.event.id;
  setOutcome(step, turn, 'working');
  if (stringAt(step.data, 'trigger') === 'agent') rememberNotice(step, turn);
  else notePrompt(step, ownString(step.data, 'prompt'));
}

function rememberNotice({ activity }: Step, turn: Turn): void {
  const before = activity.recentTurns.at(-2);
  if (turn !== activity.recentTurns.at(-1) || before === undefined) return;
  activity.notice = { turn: turn.number, prompt: findOwnPrompt(activity, before) };
}

/** Returns the prompt of the latest turn. If that is a notice, returns the one of the person. */
export function findOwnPrompt({ notice }: SessionActivity, turn: Readonly<Turn>): string | null {
  return notice?.turn === turn.number ? notice.prompt : turn.prompt;
}

/** Handles `x.*.run.prompt`: the prompt of a turn that has started without it. */
export function setLatePrompt(step: Step): void {
  const turn = findTurn(step);
  if (turn?.prompt !== null) return;
  turn.prompt = stringAt(step.data, 'prompt');
  turn.startEvent = step.event.id;
  notePrompt(step, ownString(step.data, 'prompt'));
  step.changed({ kind: 'turn', row: turn });
}

/**
 * Marks the turn of a call as working. Adds the turn if its start is missing, and reopens it if
 * {@link endOpenTurns} ended it as `unfinished`.
 */
export function continueTurn(step: Step): void {
  const turn = findTurn(step);
  if (turn === undefined && step.event.run !== undefined) {
    setOutcome(step, addTurn(step, step.time), 'working');
  }
  // An import can add a call from before that end.
  if (
    turn?.outcome === 'unfinished' &&
    turn.endEvent === null &&
    step.time >= (turn.endedAt ?? 0)
  ) {
    setOutcome(step, turn, 'working');
  }
}

/**
 * Handles `run.finished`, `run.failed`, `run.cancelled`. Requests stay open: a subagent in the
 * background can still ask, and only the agent closes a request (AEP-0002 §7.2).
 */
export function endTurn(step: Step, outcome: Exclude<Turn['outcome'], 'working'>): void {
  const { event, data, time } = step;
  const turn = findTurn(step) ?? addTurn(step, time - (numberAt(data, 'duration_ms') ?? 0));
  if (turn.endEvent !== null) return;
  turn.endEvent = event.id;
  turn.answer = stringAt(data, 'summary');
  turn.error = endedInError({ outcome })
    ? (stringAt(data, 'error', 'message') ?? stringAt(data, 'reason'))
    : null;
  setOutcome(step, turn, outcome);
}

/**
 * Ends open turns as unfinished. Turns that started after the Event stay open, because an import
 * adds the past after the present.
 */
export function endOpenTurns(step: Step): void {
  for (const turn of step.activity.recentTurns) {
    if (turn.outcome === 'working' && turn.startedAt <= step.time) {
      setOutcome(step, turn, 'unfinished');
    }
  }
}

/** Sets the outcome of a turn. After its end, calls that are still running count as unfinished. */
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
