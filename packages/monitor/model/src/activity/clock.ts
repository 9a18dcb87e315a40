// Guards against wrong clocks. A timestamp in the future would make a session count as working
// until that time.
import type { SessionActivity } from './activity.js';

/** The tolerated difference between two machines' clocks. */
export const MAX_CLOCK_SKEW_MS = 60_000;

const TIMESTAMP_FIELDS = ['lastAt', 'startedAt', 'modelAt', 'busyAt', 'readyAt'] as const;

/** Returns an Event's time, or its arrival time if it claims to be from the future. */
export function clampTime(time: number, arrivedAt: number): number {
  return time > arrivedAt + MAX_CLOCK_SKEW_MS ? arrivedAt : time;
}

/**
 * Pulls a session's timestamps back if they're later than its newest Event's arrival, which means
 * that our own clock was ahead and has been corrected.
 */
export function rewindClock(activity: SessionActivity, arrivedAt: number): void {
  if (activity.lastAt <= arrivedAt + MAX_CLOCK_SKEW_MS) return;
  // The Event may have happened a little before its arrival, and still has to count as later.
  const clamp = (time: number): number => Math.min(time, arrivedAt - MAX_CLOCK_SKEW_MS);

  for (const name of TIMESTAMP_FIELDS) activity[name] = clamp(activity[name]);
  activity.branches = activity.branches.map(({ name, since }) => ({ name, since: clamp(since) }));
  if (activity.endedAt !== null) activity.endedAt = clamp(activity.endedAt);
  for (const row of [...activity.recentTurns, ...activity.openCalls]) {
    row.startedAt = clamp(row.startedAt);
    if (row.endedAt !== null) row.endedAt = clamp(row.endedAt);
  }
}
