// A turn that is asked to stop or pause says so in `progress.status` (AEP-0004 §5).
import { type Phase, PHASE_NAMES, type SessionActivity, type Step, stringAt } from './activity.js';
import { skipPause } from './call-time.js';
import type { Call } from './rows.js';
import { findTurn } from './turns.js';

/** Handles `progress.status`, ignoring phases other than `working` and {@link PHASE_NAMES}. */
export function setPhase(step: Step): void {
  const { activity, data, time } = step;
  const reportedPhase = stringAt(data, 'phase');
  const name = PHASE_NAMES.find((each) => each === reportedPhase);
  const previousPhase = findPhase(activity);
  const endsPause = reportedPhase === 'working' || name === 'cancelling';
  if (previousPhase?.name === 'paused' && endsPause) {
    skipPause(step, previousPhase.since);
    releaseCalls(step, reportedPhase === 'working' ? 'running' : 'denied');
  }
  if (previousPhase === undefined && name !== undefined) activity.callsBeforePause = activity.calls;
  if (reportedPhase === 'working') delete activity.phase;
  const turn = findTurn(step)?.number;
  if (name === undefined || turn === undefined) return;
  if (activity.phase?.name === name && activity.phase.turn === turn) return;
  activity.phase = { name, since: time, turn };
  holdCalls(step);
}

/** Holds the calls that started after the pause was requested. Earlier ones keep running. */
export function holdCalls(step: Step): void {
  if (findPhase(step.activity)?.name !== 'paused') return;
  const { openCalls, callsBeforePause = Infinity } = step.activity;
  for (const call of openCalls) {
    if (call.number > callsBeforePause && call.outcome === 'running') {
      setOutcome(step, call, 'held');
    }
  }
}

/** Releases all held calls. `note` is the user's explanation for a denial. */
export function releaseCalls(
  step: Step,
  outcome: 'running' | 'denied',
  note: string | null = null,
): void {
  for (const call of step.activity.openCalls) {
    if (call.outcome !== 'held') continue;
    if (outcome === 'denied') call.endedAt = step.time;
    call.error = note;
    setOutcome(step, call, outcome);
  }
}

function setOutcome(step: Step, call: Call, outcome: Call['outcome']): void {
  call.outcome = outcome;
  step.changed({ kind: 'call', row: call });
}

/** Returns the current phase, which only lasts as long as its turn. */
export function findPhase({ phase, recentTurns }: SessionActivity): Phase | undefined {
  const turn = recentTurns.find(({ number }) => number === phase?.turn);
  return turn?.outcome === 'working' ? phase : undefined;
}
