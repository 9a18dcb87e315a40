// Excludes time spent waiting for the user from a call's duration.
import type { Step } from './activity.js';
import type { Call, Request } from './rows.js';

/** Moves a call's start past the request that has just been settled. */
export function skipWait(step: Step, request: Request): void {
  const call = step.activity.openCalls.find(({ number }) => number === request.call);
  if (call === undefined) return;

  // A permission prompt precedes all of the work, whereas a form can interrupt it midway.
  moveStart(step, call, request.kind === 'permission' ? call.startedAt : request.askedAt);
}

/** Moves each held call's start past the pause that has just ended. */
export function skipPause(step: Step, pausedAt: number): void {
  for (const call of step.activity.openCalls) {
    if (call.outcome === 'held') moveStart(step, call, pausedAt);
  }
}

function moveStart({ activity, time, changed }: Step, call: Call, waitedFrom: number): void {
  const ms = Math.max(0, time - Math.max(waitedFrom, call.startedAt));
  call.startedAt += ms;
  changed({ kind: 'call', row: call });

  const otherWaits = activity.callWaits.filter((wait) =>
    activity.openCalls.some((open) => open !== call && open.number === wait.call),
  );
  const earlierMs = activity.callWaits.find((wait) => wait.call === call.number)?.ms ?? 0;
  activity.callWaits = [...otherWaits, { call: call.number, ms: earlierMs + ms }];
}

/**
 * Sets the duration of a call that has just ended.
 *
 * @param reportedMs the duration that the agent reported, which for some agents includes waiting
 */
export function setDuration({ activity, time }: Step, call: Call, reportedMs: number | null): void {
  const measuredMs = Math.max(0, time - call.startedAt);
  const waitedMs = activity.callWaits.find((wait) => wait.call === call.number)?.ms;

  if (call.outcome === 'denied') {
    call.ms = null;
  } else if (waitedMs === undefined) {
    call.ms = reportedMs ?? measuredMs;
  } else if (measuredMs === 0) {
    // We only learned from the call's end that it was allowed, so we don't know when.
    call.ms = reportedMs;
    call.startedAt -= Math.min(reportedMs ?? 0, waitedMs);
  } else {
    const excludesWait = reportedMs !== null && reportedMs < measuredMs + waitedMs / 2;
    call.ms = excludesWait ? reportedMs : measuredMs;
  }
}
