// A clock that is wrong must not leave a time in the future behind: the session would count as
// working until that time has come.
import type { SessionActivity } from './activity.js';

/** Clocks of two machines may differ by this much, in milliseconds. */
export const MAX_CLOCK_SKEW_MS = 60_000;

const TIMES = ['lastAt', 'startedAt', 'modelAt', 'busyAt', 'readyAt'] as const;

/**
 * Returns the time of an Event, or that of its arrival if it claims to be from the future. Both are
 * in milliseconds since 1970.
 */
export function limitTime(time: number, arrivedAt: number): number {
  return time > arrivedAt + MAX_CLOCK_SKEW_MS ? arrivedAt : time;
}

/**
 * Moves the times back that decide the state of a session, if they are after the arrival of its
 * latest Event. Then our own clock was ahead, and has been corrected.
 */
export function rewindClock(activity: SessionActivity, arrivedAt: number): void {
  if (activity.lastAt <= arrivedAt + MAX_CLOCK_SKEW_MS) return;
  // The Event may have happened a little before its arrival, and still has to count as later.
  const limit = (time: number): number => Math.min(time, arrivedAt - MAX_CLOCK_SKEW_MS);

  for (const name of TIMES) activity[name] = limit(activity[name]);
  activity.branches = activity.branches.map(({ name, since }) => ({ name, since: limit(since) }));
  if (activity.endedAt !== null) activity.endedAt = limit(activity.endedAt);
  for (const row of [...activity.recentTurns, ...activity.openCalls]) {
    row.startedAt = limit(row.startedAt);
    if (row.endedAt !== null) row.endedAt = limit(row.endedAt);
  }
}
