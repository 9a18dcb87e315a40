// Each row of `aepkit.leases` names the process that currently runs a task. Leases rely only on
// the database's clock.
import { randomUUID } from 'node:crypto';
import { EventEmitter } from 'node:events';

import type { Follower } from '@aepkit/hub';
import { holdLease, type Lease, LEASE_MS, LogError } from '@aepkit/hub/durable';

import { waitFor } from './background.js';
import type { Query } from './database.js';
import type { SharedLog } from './shared-log.js';
import { escaped } from './sql.js';

/** Takes or renews a lease. Returns no row if another process has it. */
const ACQUIRE_LEASE = `
  INSERT INTO aepkit.leases (name, holder, lease)
  VALUES ($1, $2, now() + interval '${LEASE_MS} ms')
  ON CONFLICT (name) DO UPDATE
    SET holder = $2, lease = excluded.lease
    WHERE leases.holder = $2 OR leases.lease < now()
  RETURNING name`;

const EXTEND_LEASE = `
  UPDATE aepkit.leases
  SET lease = greatest(lease, now() + $2 * interval '1 ms')
  WHERE holder = $1`;

const RELEASE_LEASE = `
  UPDATE aepkit.leases
  SET lease = '-infinity'
  WHERE holder = $1`;

/** Runs named tasks on one process at a time. */
export class Leases {
  readonly #query: Query;
  readonly #log: SharedLog;
  readonly #onError: ((error: unknown) => void) | undefined;
  readonly #running = new Set<Follower>();
  readonly #changes = new EventEmitter().setMaxListeners(0);
  #isClosed = false;

  constructor(query: Query, log: SharedLog, onError: ((error: unknown) => void) | undefined) {
    this.#query = query;
    this.#log = log;
    this.#onError = onError;
    log.on('notice', (topic) => {
      if (topic === 'released') this.#changes.emit('released');
    });
  }

  /** Implements `Sharing.lead`. */
  lead(name: string, task: (signal: AbortSignal) => Promise<void>, graceMs = 0): Follower {
    if (this.#isClosed) throw new LogError('closed', 'the log is closed. Open it again');
    const leader = holdLease(this.#createLease(name), task, graceMs, this.#onError);
    this.#running.add(leader);
    return { close: () => leader.close().finally(() => this.#running.delete(leader)) };
  }

  #createLease(name: string): Lease {
    const query = this.#query;
    const holder = randomUUID();
    return {
      renew: async () => (await query(ACQUIRE_LEASE, escaped(name), holder)).length > 0,
      wait: (signal) => waitFor(this.#changes, 'released', signal),
      extend: (ms) => query(EXTEND_LEASE, holder, ms),
      release: () => query(RELEASE_LEASE, holder).finally(() => this.#log.notify('released')),
    };
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    await Promise.all(Array.from(this.#running, (follower) => follower.close()));
  }
}
