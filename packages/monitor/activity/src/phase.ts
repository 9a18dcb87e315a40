// A turn that is asked to stop or pause says so in `progress.status` (AEP-0004 §5).
import { type Phase, PHASE_NAMES, type SessionActivity, type Step, stringAt } from './activity.js';
import { skipPause } from './call-time.js';
import { findTurn } from './turns.js';

/** Handles `progress.status`. Other phases than ours and `working` change nothing. */
export function setPhase(step: Step): void {
  const { activity, data, time } = step;
  const given = stringAt(data, 'phase');
  const name = PHASE_NAMES.find((each) => each === given);
  const before = findPhase(activity);
  const endsPause = given === 'working' || name === 'cancelling';
  if (before?.name === 'paused' && endsPause) skipPause(step, before.since);
  if (before === undefined && name !== undefined) activity.callsBeforePause = activity.calls;
  if (given === 'working') delete activity.phase;
  const turn = findTurn(step)?.number;
  if (name === undefined || turn === undefined) return;
  if (activity.phase?.name === name && activity.phase.turn === turn) return;
  activity.phase = { name, since: time, turn };
}

/** Returns the phase of a session. It ends with its turn. */
export function findPhase({ phase, recentTurns }: SessionActivity): Phase | undefined {
  const turn = recentTurns.find(({ number }) => number === phase?.turn);
  return turn?.outcome === 'working' ? phase : undefined;
}
