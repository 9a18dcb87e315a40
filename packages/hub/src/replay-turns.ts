import { withResolvers } from '@aepkit/utils';

import type { LogOffset, ReplayFrom } from './event-log.js';

/** How many replays one sender can run at a time. Each holds a page of the log in memory. */
export const MAX_REPLAYS = 32;
/** A consumer that's at most this many offsets behind never waits. */
const SHORT_REPLAY = 1000;

export interface Turn {
  /** Undefined if the turn has already come. It also resolves on `end`. */
  readonly ready: Promise<void> | undefined;
  /** Finishes the turn, or stops waiting for it. Calling it again has no effect. */
  end(): void;
}

interface Line {
  readonly running: Set<() => void>;
  readonly waiting: Set<() => void>;
}

/**
 * Makes a sender's further replays wait for its earlier ones, first come, first served. Nothing
 * else holds back a replay whose filter matches little.
 */
export class ReplayTurns {
  readonly #bySender = new Map<string, Line>();

  /** Returns undefined for a replay that's too short to need a turn. */
  take(sender: string, from: ReplayFrom | undefined, upTo: LogOffset): Turn | undefined {
    if (from === undefined) return undefined;
    if (from.type === 'offset' && upTo - from.offset <= SHORT_REPLAY) return undefined;
    const line = this.#bySender.get(sender) ?? { running: new Set(), waiting: new Set() };
    this.#bySender.set(sender, line);
    const { running, waiting } = line;
    const { promise, resolve: start } = withResolvers();
    const mustWait = running.size >= MAX_REPLAYS;
    (mustWait ? waiting : running).add(start);

    const end = (): void => {
      start();
      waiting.delete(start);
      if (!running.delete(start)) return;
      const [next] = waiting;
      if (next !== undefined) {
        waiting.delete(next);
        running.add(next);
        next();
      } else if (running.size === 0) {
        this.#bySender.delete(sender);
      }
    };
    return { ready: mustWait ? promise : undefined, end };
  }
}
