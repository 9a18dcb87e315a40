import type { Principal } from '@aepkit/access';
import type { CloseReason } from '@aepkit/binding';

import type { SharedBatch } from '../delivery.js';
import type { LogOffset, Replayed, ReplayHint } from '../event-log.js';
import type { SinkWriter } from '../sink-writer.js';

/** The connection that a replay is for. */
export interface ReplayHost {
  readonly id: string;
  readonly principal: Principal;
  readonly writer: SinkWriter;
  /** Waits until the sink has room, or the connection has ended. Never rejects. */
  drain(): Promise<void>;
  redact(batch: SharedBatch): Promise<void>;
  end(reason: CloseReason): void;
}

/** An upstream has lost Events here. If there's an `offset`, that covers the log up to it. */
interface UpstreamLoss {
  readonly type: 'loss';
  readonly offset?: LogOffset;
}

/** The log no longer has some Events that were ahead. */
interface Eviction {
  readonly type: 'evicted';
}

/** An Event that was sent before. Passing it is progress, too. */
interface Repeat {
  readonly type: 'repeat';
  readonly length: number;
}

/** What a consumer has to be told. */
export type Notice = Exclude<Replayed, { type: 'event' }> | UpstreamLoss | Eviction;

export type Step = Replayed | Notice | Repeat;

/**
 * A replay that can let go of its page at any step. A step counts as read once it has been taken
 * from its page, and the next call of `read` continues after it.
 */
export interface ReplaySource {
  read(hint: ReplayHint): AsyncIterable<Iterable<Step>>;
}

/** A log that's overtaken this many times in a row, without yielding a step, can't be replayed. */
export const MAX_ATTEMPTS = 10;
