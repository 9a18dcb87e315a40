// Keeps the time in which a call waits for a person out of its duration.
import type { Step } from './activity.js';
import type { Call, Request } from './rows.js';

/** Moves the start of a call past a wait for a person, which has just ended. */
export function skipWait(step: Step, request: Request): void {
  const call = step.activity.openCalls.find(({ number }) => number === request.call);
  if (call === undefined) return;

  // A call does nothing before it is allowed, but it can open a form in the middle of its work.
  moveStart(step, call, request.kind === 'permission' ? call.startedAt : request.askedAt);
}

/** Moves the start of each call that has waited in a pause, which has just ended. */
export function skipPause(step: Step, pausedAt: number): void {
  for (const call of step.activity.openCalls) {
    if (call.outcome === 'held') moveStart(step, call, pausedAt);
  }
}

function moveStart({ activity, time, changed }: Step, call: Call, waitedFrom: number): void {
  const ms = Math.max(0, time - Math.max(waitedFrom, call.startedAt));
  call.startedAt += ms;
  changed({ kind: 'call', row: call });

  const ofOtherCalls = activity.callWaits.filter((wait) =>
    activity.openCalls.some((open) => open !== call && open.number === wait.call),
  );
  const earlierMs = activity.callWaits.find((wait) => wait.call === call.number)?.ms ?? 0;
  activity.callWaits = [...ofOtherCalls, { call: call.number, ms: earlierMs + ms }];
}

/**
 * Sets the duration of a call that has just ended.
 *
 * @param statedMs duration as the agent states it. Some agents count the wait for a person.
 */
export function setDuration({ activity, time }: Step, call: Call, statedMs: number | null): void {
  const measuredMs = Math.max(0, time - call.startedAt);
  const waitedMs = activity.callWaits.find((wait) => wait.call === call.number)?.ms;

  if (call.outcome === 'denied') {
    call.ms = null;
  } else if (waitedMs === undefined) {
    call.ms = statedMs ?? measuredMs;
  } else if (measuredMs === 0) {
    // Only the end of the call has shown that it was allowed, so we do not know when that was.
    call.ms = statedMs;
    call.startedAt -= Math.min(statedMs ?? 0, waitedMs);
  } else {
    const isStatedWithoutWait = statedMs !== null && statedMs < measuredMs + waitedMs / 2;
    call.ms = isStatedWithoutWait ? statedMs : measuredMs;
  }
}
