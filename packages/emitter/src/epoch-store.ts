// A session's epoch increases each time it's opened, so that `seq` can restart at 0.
import type { RequestMemory } from '@aepkit/taxonomy/internal';

import { EmitterError } from './errors.js';

/** State of a session that must survive a restart (AEP-0001 §7.2, AEP-0002 §2.5 and §7.2). */
export interface SessionMemory {
  /** The new epoch, which is higher than any the session has had. */
  readonly epoch: number;
  /**
   * The source of the session's earlier Events.
   *
   * @defaultValue the source passed to `open`
   */
  readonly source?: string;
  readonly ended?: boolean;
  readonly closedRuns?: readonly string[];
  readonly requests?: readonly RequestMemory[];
}

/** A change that the store must persist. */
export type SessionChange =
  | { readonly type: 'ended' }
  | { readonly type: 'run-closed'; readonly run: string }
  | { readonly type: 'requested'; readonly request: RequestMemory }
  | { readonly type: 'settled'; readonly id: string };

/** Creates epochs, and remembers the state of sessions across restarts. */
export interface EpochStore {
  /**
   * Opens a session with a new epoch higher than `above`. Must not resolve until no other process
   * can get the same epoch for this session. `source` applies if the session is new to the store.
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

/** A clock that reads earlier than this hasn't been set. */
const EARLIEST_MS: number = Date.UTC(2026, 0, 1);

/**
 * Derives epochs from the system clock, in milliseconds since 1970 (AEP-0001 §7.2). They keep
 * increasing even if the clock is set back while the process runs. `open` rejects with
 * `invalid-epoch` if the clock hasn't been set.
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
            'the system clock is set to before 2026. Correct it, or use fileEpochs',
            { path: '$.epoch' },
          ),
        );
      }
      last = Math.max(time, last + 1, above + 1);
      return Promise.resolve({ epoch: last });
    },
  };
}
