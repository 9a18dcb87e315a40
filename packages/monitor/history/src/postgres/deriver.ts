import { EventEmitter } from 'node:events';

import { type Database, type LogParts, POLL_MS, waitFor } from '@aepkit/log-postgres/extend';
import { ChangeCounter } from '@aepkit/model/activity';
import { coalesced, delay, systemTimers } from '@aepkit/utils';

import { derive } from './derive.js';
import { eraseDeleted } from './edits.js';
import { RULES } from './schema.js';

/** Interval for finishing deletions whose process has died. */
const ERASE_MS = 600_000;
/** While commits keep arriving, pause this many times as long as a step took, up to `POLL_MS`. */
const PAUSE_FACTOR = 3;

const STATE =
  'SELECT revision, CASE WHEN EXISTS (SELECT FROM aepkit.activities WHERE behind) THEN -1 ELSE derived END AS derived FROM aepkit.state LIMIT 1';

/**
 * Keeps the derived tables in sync with the log, on one process at a time. Emits `change` for every
 * new revision, whichever process made it.
 */
export class Deriver extends EventEmitter<{ change: [] }> {
  /** Increases whenever a session changes or is deleted. */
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

  /** Starts background work that runs until the log closes. */
  async start(): Promise<void> {
    const { log, shared, every } = this.#parts;
    // The next poll reports the error.
    const refresh = (): Promise<void> => this.#refresh().catch(() => undefined);
    shared.on('notice', (topic) => {
      if (topic === 'change') void refresh();
    });
    await refresh();
    every(POLL_MS, this.#refresh);
    every(ERASE_MS, () => eraseDeleted(this.#db.read));
    // Unlike `followLog`, a step saves its offset together with its rows, so no Event is counted
    // twice. The name includes `RULES`, since an older collector can't save and mustn't hold the
    // lease.
    log.lead(`aepkit.derive.${RULES}`, (signal) => this.#step(signal));
  }

  /** Resolves when this process knows all commits and the latest revision. */
  async sync(): Promise<void> {
    await Promise.all([this.#parts.shared.sync(), this.#refresh()]);
  }

  /** Waits for an edit, then notifies the other processes and local listeners. */
  async announce<T>(edit: Promise<T>): Promise<T> {
    const result = await edit;
    this.#parts.shared.notify('change');
    await this.sync();
    return result;
  }

  /** Resolves once everything committed so far has been derived. */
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
      const pauseMs = Math.min(POLL_MS, PAUSE_FACTOR * (performance.now() - start));
      await delay(systemTimers, pauseMs, signal);
    }
  }
}
