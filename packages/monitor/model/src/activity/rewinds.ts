// Turns that were undone by a rewind keep their rows and their cost. They're identified by time,
// because an import can deliver them after the rewind.
import { numberAt, type SessionActivity, type Step } from './activity.js';

/** The turns of an older rewind lose their mark. */
const MAX_REWINDS = 50;

/** Handles `x.*.session.rewound`. */
export function addRewind({ activity, data }: Step): void {
  const since = numberAt(data, 'since');
  const until = numberAt(data, 'until');
  if (since === null || until === null) return;
  activity.rewinds = [...(activity.rewinds ?? []), { since, until }].slice(-MAX_REWINDS);
}

/** Returns whether the turn that began at `startedAt` was undone, as with `/rewind`. */
export function isRewound({ rewinds = [] }: SessionActivity, startedAt: number): boolean {
  return rewinds.some(({ since, until }) => since <= startedAt && startedAt < until);
}
