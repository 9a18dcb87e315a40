// Each row of `aepkit.followers` names the process that currently runs a task. Leases rely only on
// the database's clock.
import { randomUUID } from 'node:crypto';
import { EventEmitter } from 'node:events';

import type { Follower } from '@aepkit/hub';
import { LogError } from '@aepkit/hub/durable';
import { after, backgroundTimers, systemTimers, within } from '@aepkit/utils';

import { repeat, waitFor } from './background.js';
import type { Query } from './database.js';
import type { SharedLog } from './shared-log.js';
import { escaped } from './sql.js';

const LEASE_MS = 6000;
/** How long `close` waits for a running step. */
const CLOSE_TIMEOUT_MS = 5000;

/**
 * Takes or renews a lease. Returns no row if another process has it. Only older versions read the
 * offset in `$3`.
 */
const ACQUIRE_LEASE = `
  INSERT INTO aepkit.followers (name, holder, pos, lease) VALUES ($1, $2, $3, now() + interval '${LEASE_MS} ms')
  ON CONFLICT (name) DO UPDATE SET holder = $2, lease = excluded.lease WHERE followers.holder = $2 OR followers.lease < now() RETURNING name`;
const EXTEND_LEASE = `UPDATE aepkit.followers SET lease = greatest(lease, now() + $2 * interval '1 ms') WHERE holder = $1`;
const RELEASE_LEASE = "UPDATE aepkit.followers SET lease = '-infinity' WHERE holder = $1";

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

  /**
   * Repeats `step` while this process holds the named lease, and aborts its signal when that ends.
   * A frozen process can still be mid-step by then, so each step must guard its own writes. A step
   * that outlasts `close` keeps the lease until it ends, for up to `graceMs`.
   */
  lead(name: string, step: (signal: AbortSignal) => Promise<void>, graceMs = 0): Follower {
    if (this.#isClosed) throw new LogError('closed', 'the log is closed. Open it again');
    const holder = randomUUID();
    const start = this.#log.offset;
    const work = new AbortController();
    const lease = new AbortController();
    /** Set while we hold the lease. */
    let held: AbortController | undefined;
    let cancelExpiry: (() => void) | undefined;

    const lose = (): void => {
      held?.abort();
      held = undefined;
    };
    const renewLease = async (): Promise<void> => {
      const askedAt = performance.now();
      const rows = await this.#query(ACQUIRE_LEASE, escaped(name), holder, start);
      const leftMs = rows.length > 0 ? askedAt + LEASE_MS - performance.now() : 0;
      cancelExpiry?.();
      if (leftMs > 0) {
        held ??= new AbortController();
        cancelExpiry = after(backgroundTimers, leftMs, lose);
      } else {
        lose();
      }
      this.#changes.emit(holder);
      await waitFor(this.#changes, 'released', lease.signal);
    };
    const stepOrWait = (): Promise<void> =>
      held === undefined ? waitFor(this.#changes, holder, work.signal) : step(held.signal);
    const leaseLoop = repeat(renewLease, lease.signal, this.#onError);
    const workLoop = repeat(stepOrWait, work.signal, this.#onError);

    const release = async (): Promise<void> => {
      // If this fails, the lease expires instead.
      await this.#query(RELEASE_LEASE, holder).catch(() => undefined);
      this.#log.notify('released');
    };

    const follower = {
      close: async (): Promise<void> => {
        work.abort();
        held?.abort();
        const hasEnded = await within(
          systemTimers,
          CLOSE_TIMEOUT_MS,
          workLoop.then(() => true),
        );
        lease.abort();
        await leaseLoop;
        cancelExpiry?.();
        if (hasEnded === true) {
          await release();
        } else {
          // Extended all at once, since the connections may be about to close.
          await this.#query(EXTEND_LEASE, holder, graceMs).catch(() => undefined);
          void workLoop.then(release);
        }
        this.#running.delete(follower);
      },
    };
    this.#running.add(follower);
    return follower;
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    await Promise.all(Array.from(this.#running, (follower) => follower.close()));
  }
}
