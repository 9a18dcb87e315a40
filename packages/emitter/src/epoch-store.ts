// An epoch is a number that grows each time a session is opened, so that `seq` can start at 0
// again.
import type { RequestMemory } from '@aepkit/taxonomy/producer';

import { EmitterError } from './errors.js';

/** State of a session that must survive a restart (AEP-0001 §7.2, AEP-0002 §2.5 and §7.2). */
export interface SessionMemory {
  /** New epoch, higher than all earlier ones of this session. */
  readonly epoch: number;
  /** Source of the earlier Events. Default: the one passed to `open`. */
  readonly source?: string;
  readonly ended?: boolean;
  readonly closedRuns?: readonly string[];
  readonly requests?: readonly RequestMemory[];
}

/** Change that the store must remember. */
export type SessionChange =
  | { readonly type: 'ended' }
  | { readonly type: 'run-closed'; readonly run: string }
  | { readonly type: 'requested'; readonly request: RequestMemory }
  | { readonly type: 'settled'; readonly id: string };

/** Creates epochs, and remembers the state of sessions across restarts. */
export interface EpochStore {
  /**
   * Opens a session with a new epoch. Resolves when no other process can ever get the same epoch
   * for this session. `source` is used if the store does not know the session. The epoch must be
   * higher than `above`.
   */
  open(session: string, source: string, above?: number): Promise<SessionMemory>;
  /**
   * Called in the same tick that an Event is created, before it is sent, so that an end is never
   * emitted twice after a crash. Its errors are passed to `onIssue`.
   */
  record?(session: string, change: SessionChange): void;
  /**
   * Called when this process releases a session. No more changes follow until it is opened again.
   * Must not throw.
   */
  release?(session: string): void;
  close?(): Promise<void>;
}

/** 2026-01-01, in milliseconds since 1970. If the clock shows an earlier time, it is not set. */
const EARLIEST_MS: number = Date.UTC(2026, 0, 1);

/**
 * Creates epochs from the system clock, in milliseconds since 1970 (AEP-0001 §7.2). They continue
 * to grow if the clock is set back while the process runs. The store rejects with `invalid-epoch`
 * if the clock is not set.
 */
export function clockEpochs(): EpochStore {
  let last = 0;
  return {
    open(_session, _source, above = -1) {
      // The `performance` clock never goes back, but only `Date.now` notices if the system clock is
      // set forward.
      const time = Math.floor(Math.max(Date.now(), performance.timeOrigin + performance.now()));
      if (time < EARLIEST_MS) {
        return Promise.reject(
          new EmitterError(
            'invalid-epoch',
            'the clock shows a time before 2026. Set it, or use fileEpochs',
            { path: '$.epoch' },
          ),
        );
      }
      last = Math.max(time, last + 1, above + 1);
      return Promise.resolve({ epoch: last });
    },
  };
}
