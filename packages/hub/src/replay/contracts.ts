import type { LogOffset, Replayed, ReplayHint } from '../event-log.js';

/** An upstream has lost Events here. If there's an `offset`, that covers the log up to it. */
interface UpstreamLoss {
  readonly type: 'loss';
  readonly offset?: LogOffset;
}

/** The log no longer has some Events that were ahead. */
interface Eviction {
  readonly type: 'evicted';
}

export type Step = Replayed | UpstreamLoss | Eviction;

/**
 * A replay that can let go of its page at any step. A step counts as read once it has been taken
 * from its page, and the next call of `read` continues after it.
 */
export interface ReplaySource {
  read(hint: ReplayHint): AsyncIterable<Iterable<Step>>;
}

/** A log that's overtaken this many times in a row, without yielding a step, can't be replayed. */
export const MAX_ATTEMPTS = 10;
