import { EventEmitter } from 'node:events';

import { ChangeCounter } from '@aepkit/activity';
import { type Database, type LogParts, POLL_MS, waitFor } from '@aepkit/log-postgres/extend';
import { coalesced, delay, systemTimers } from '@aepkit/utils';

import { derive } from './derive.js';
import { erase } from './edits.js';
import { RULES } from './schema.js';

/** Interval for finishing deletions whose process has died. */
const ERASE_MS = 600_000;
/**
 * If commits arrive during a round of `derive`, the pause after it is this many times as long as
 * the round, up to `POLL_MS`.
 */
const COMMIT_SHARE = 3;

const STATE =
  'SELECT revision, CASE WHEN EXISTS (SELECT FROM aepkit.activities WHERE behind) THEN -1 ELSE derived END AS derived FROM aepkit.state LIMIT 1';

/**
 * Keeps the derived tables up with the log, taking turns with the other processes. Emits `change`
 * for a new revision, whichever process has made it.
 */
export class Deriver extends EventEmitter<{ change: [] }> {
  /** Grows when the summary of a session changes, or a session is deleted. */
  revision = 0;
  /** Offset up to which activities and the search are complete. -1 during a rebuild. */
  #derived = 0;
  readonly #db: Database;
  readonly #parts: LogParts;
  readonly #counter = new ChangeCounter();
  readonly #refresh = coalesced(async () => {
    const [state] = await this.#db.log<{ revision: number; derived: number }>(STATE);
    if (state === undefined) return;
    const hasChanged = state.revision !== this.revision;
    this.revision = state.revision;
    this.#derived = state.derived;
    if (hasChanged) this.emit('change');
  });

  constructor(db: Database, parts: LogParts) {
    super();
    this.setMaxListeners(0);
    this.#db = db;
    this.#parts = parts;
  }

  /** Works until the log closes. */
  async start(): Promise<void> {
    const { shared, followers, every } = this.#parts;
    // The next poll reports the error.
    const refresh = (): Promise<void> => this.#refresh().catch(() => undefined);
    shared.on('notice', (topic) => {
      if (topic === 'change') void refresh();
    });
    await refresh();
    every(POLL_MS, this.#refresh);
    every(ERASE_MS, () => erase(this.#db.read));
    // Not `follow`: a step saves its offset with its rows, so that no Event is counted twice.
    // An older collector can't save any more, so it must not hold this lease.
    followers.lead(`aepkit.derive.${RULES}`, (signal) => this.#step(signal));
  }

  /** Resolves when this process knows all commits and the latest revision. */
  async sync(): Promise<void> {
    await Promise.all([this.#parts.shared.sync(), this.#refresh()]);
  }

  /** Waits for a change, then tells the other processes, and the listeners of this one. */
  async announce<T>(edit: Promise<T>): Promise<T> {
    const result = await edit;
    this.#parts.shared.notify('change');
    await this.sync();
    return result;
  }

  /** Resolves when all that is committed now was derived. */
  async caughtUp(): Promise<void> {
    const { shared, signal } = this.#parts;
    await this.sync();
    const { pos } = shared.head;
    // A failover can lower the last offset during the wait.
    while (this.#derived < Math.min(pos, shared.head.pos) && !signal.aborted) {
      await waitFor(this, 'change', signal);
      await this.sync();
    }
  }

  async #step(signal: AbortSignal): Promise<void> {
    const { shared } = this.#parts;
    const { head } = shared;
    if (this.#derived >= head.pos) {
      await waitFor(shared, 'commit', signal);
      return;
    }

    const start = performance.now();
    await this.announce(derive(this.#db.log, head, this.#counter));
    if (shared.head.pos > head.pos) {
      const pauseMs = Math.min(POLL_MS, COMMIT_SHARE * (performance.now() - start));
      await delay(systemTimers, pauseMs, signal);
    }
  }
}
