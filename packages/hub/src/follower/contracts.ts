// A follower's `Turn` takes Events from a `Feed`, gives them to a `Dispatcher`, and saves how far
// that has got in a `Bookmark`.
import type { WireEvent } from '@aepkit/envelope';

import type { EventLog, LogOffset } from '../event-log.js';

export const BACKOFF = { minMs: 250, maxMs: 30_000 };

/** An Event that's waiting to be handled. */
export interface Entry {
  readonly wire: WireEvent;
  /** Only an Event that the log can replay has one. */
  readonly offset?: LogOffset | undefined;
}

/** Every Event up to `offset` has been handled, except in `sessions`. */
export interface Progress {
  readonly offset: LogOffset;
  /** The sessions that are behind, each with the offset up to which it has been handled. */
  readonly sessions: readonly (readonly [session: string, offset: LogOffset])[];
}

export interface Following {
  readonly log: EventLog;
  readonly name: string;
  readonly report: (error: unknown) => void;
  /** Once it aborts, only the Events committed so far are handled. */
  readonly closing: AbortSignal;
}

/** What a turn gives its dispatcher. */
export interface TurnContext extends Following {
  /** Aborts once another follower may take over. No call may start after that. */
  readonly ended: AbortSignal;
  /** Resolves once `task` has succeeded, or the turn has ended. */
  readonly retry: (task: () => unknown) => Promise<void>;
  /** Where no signal can tell, returns false once the follower has been closed. */
  readonly mayRetry?: () => boolean;
  /** Call it whenever `behind` may have changed. */
  readonly onProgress: () => void;
}

/** Calls a handler during one turn. */
export interface Dispatcher {
  /** Takes over the sessions that an earlier turn left behind. */
  resume?(progress: Progress): void;
  /** Resolves once each Event is handled or covered by `behind`, or else the turn has ended. */
  dispatch(entries: readonly Entry[]): Promise<void>;
  /** Returns the sessions with unhandled Events that `dispatch` has accepted. */
  behind?(): Progress['sessions'];
  /** Whether any Event is unhandled that the log can't replay. */
  hasUnreplayable?(): boolean;
  /** Reports the unhandled Events that the log has dropped. */
  checkRetention?(): Promise<void>;
  /** Starts no more calls, but still records those that succeed. */
  stop?(): void;
  /** Resolves once it has stopped calling the handler. */
  settled?(): Promise<void>;
}

export function sizeOf(entries: readonly Entry[]): number {
  return entries.reduce((sum, { wire }) => sum + wire.json.length, 0);
}

export function isUnreplayable({ offset }: Entry): boolean {
  return offset === undefined;
}
