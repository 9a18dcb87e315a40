// Keeps track of turns. Most functions handle the types of Event that their comment names.
import { numberAt, type Step, stringAt } from './payload.js';
import { NO_TOKENS, type Turn } from './rows.js';

const MAX_RECENT_TURNS = 4;

/** Returns the turn of an Event: the one of its run, or the latest one if it names no run. */
export function turnOf({ activity, event }: Step): Turn | undefined {
  return event.run === undefined ? activity.recentTurns.at(-1) : activity.recentTurns.findLast(({ run }) => run === event.run);
}

/** `run.started` */
export function startTurn(step: Step): void {
  const { event, data, time } = step;
  const known = event.run === undefined ? undefined : turnOf(step);
  const turn = known ?? addTurn(step, time);
  turn.outcome = 'working';
  turn.endedAt = null;
  turn.prompt = stringAt(data, 'prompt') ?? turn.prompt;
  turn.startEvent ??= event.id;
  step.changed({ kind: 'turn', row: turn });
}

/** A tool is used: the turn works, even if its start is unknown or its end was assumed. */
export function continueTurn(step: Step): void {
  const known = turnOf(step);
  if (known === undefined ? step.event.run === undefined : known.outcome !== 'unfinished') return;
  const turn = known ?? addTurn(step, step.time);
  turn.outcome = 'working';
  turn.endedAt = null;
  step.changed({ kind: 'turn', row: turn });
}

/** `run.finished`, `run.failed`, `run.cancelled`. Returns the turn, unless it had ended before. */
export function endTurn(step: Step, outcome: 'finished' | 'failed' | 'cancelled'): Turn | undefined {
  const { event, data, time } = step;
  const turn = turnOf(step) ?? addTurn(step, time - (numberAt(data, 'duration_ms') ?? 0));
  if (turn.endEvent !== null) return undefined;
  turn.outcome = outcome;
  turn.endedAt = time;
  turn.endEvent = event.id;
  turn.answer = stringAt(data, 'summary');
  turn.error = outcome === 'failed' ? (stringAt(data, 'error', 'message') ?? stringAt(data, 'reason')) : null;
  step.changed({ kind: 'turn', row: turn });
  return turn;
}

/** Ends all open turns without a report, unless they started later: an import adds the past after the present. Returns them. */
export function giveUpTurns(step: Step): Turn[] {
  const open = step.activity.recentTurns.filter(({ outcome, startedAt }) => outcome === 'working' && startedAt <= step.time);
  for (const turn of open) {
    turn.outcome = 'unfinished';
    turn.endedAt = step.time;
    step.changed({ kind: 'turn', row: turn });
  }
  return open;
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
  };
  const { recentTurns } = activity;
  const at = recentTurns.findLastIndex((other) => other.startedAt <= startedAt) + 1;
  recentTurns.splice(at, 0, turn);
  // A past turn that was just added still gets its calls and its end.
  if (recentTurns.length > MAX_RECENT_TURNS) recentTurns.splice(at === 0 ? 1 : 0, 1);
  return turn;
}
