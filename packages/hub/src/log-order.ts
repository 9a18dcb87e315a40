// Events in the log's own order, whether they come from a commit or are read back later.
import {
  type Admission,
  type CommittedBatch,
  type EventLog,
  isEvicted,
  type LogOffset,
  type Replayed,
  type ReplayHint,
} from './event-log.js';

/** A log that's overtaken this many times in a row, without yielding an Event, can't be read. */
const MAX_ATTEMPTS = 10;

export type EventStep = Extract<Replayed, { type: 'event' }>;

/** Whether a replay from an offset includes the Event. */
export function isInLog(admission: Admission | undefined): boolean {
  return admission === 'admitted' || admission === 'late';
}

/** Returns the log's offset after each Event of a commit. */
export function offsetsOf({ admissions, offsets, offset }: CommittedBatch): readonly LogOffset[] {
  if (offsets !== undefined) return offsets;
  let counted = offset - admissions.filter(isInLog).length;
  return admissions.map((admission) => {
    if (isInLog(admission)) counted += 1;
    return counted;
  });
}

/**
 * Reads everything that a log still has after an offset. Yields `'gap'` wherever it skips evicted
 * Events. With `skipEvicted`, those that are already gone don't count.
 */
export async function* replayRemaining(
  log: Pick<EventLog, 'replay'>,
  after: LogOffset,
  upTo: LogOffset,
  hint: ReplayHint & { readonly skipEvicted?: boolean | undefined } = {},
): AsyncGenerator<readonly EventStep[] | 'gap'> {
  let offset = after;
  let { skipEvicted = false } = hint;
  let attempts = 0;
  while (offset < upTo) {
    try {
      for await (const page of log.replay({ type: 'offset', offset, skipEvicted }, upTo, hint)) {
        // Markers belong to replays by position, and could name sessions that are private.
        const events = page.filter((step) => step.type === 'event');
        if (events.length > 0) attempts = 0;
        offset = events.at(-1)?.offset ?? offset;
        yield events;
      }
      return;
    } catch (error) {
      attempts += 1;
      if (!isEvicted(error) || attempts >= MAX_ATTEMPTS) throw error;
      skipEvicted = true;
      if (attempts === 1) yield 'gap';
    }
  }
}

/** Returns the first Event that a log still has. */
export async function findFirst(
  log: Pick<EventLog, 'replay'>,
  upTo: LogOffset,
): Promise<EventStep | undefined> {
  for await (const page of replayRemaining(log, 0, upTo, { skipEvicted: true })) {
    if (page !== 'gap' && page.length > 0) return page[0];
  }
  return undefined;
}

/** Whether the log has dropped what directly follows an offset. */
export async function isNextEvicted(
  log: Pick<EventLog, 'replay'>,
  after: LogOffset,
  hint?: ReplayHint,
): Promise<boolean> {
  for await (const page of replayRemaining(log, after, after + 1, hint)) {
    if (page === 'gap') return true;
  }
  return false;
}
