// Each row of `aepkit.followers` holds a follower's offset, and a lease for the process that
// currently runs it. Leases rely only on the database's clock.
import { randomUUID } from 'node:crypto';
import { EventEmitter } from 'node:events';

import type { Follower, FollowHandler } from '@aepkit/hub';
import { LogError, LogEvent } from '@aepkit/hub/durable';
import { systemTimers, within } from '@aepkit/utils';

import { repeat, waitFor } from './background.js';
import type { Query } from './database.js';
import type { SharedLog } from './shared-log.js';
import { escaped, limitBytes } from './sql.js';

const LEASE_MS = 6000;
/** How long `close` waits for a running handler. */
const CLOSE_TIMEOUT_MS = 5000;
const BATCH_EVENTS = 500;

/** Takes or renews a lease. Returns no row if another process has it. */
const ACQUIRE_LEASE = `
  INSERT INTO aepkit.followers SELECT $1, least($3, pos), $2, now() + interval '${LEASE_MS} ms' FROM aepkit.head
  ON CONFLICT (name) DO UPDATE SET holder = $2, lease = excluded.lease WHERE followers.holder = $2 OR followers.lease < now() RETURNING name`;
const RELEASE_LEASE = "UPDATE aepkit.followers SET lease = '-infinity' WHERE holder = $1";

/**
 * Selects the next Events up to offset $2. Returns one empty row if there are none, and no rows if
 * the lease was lost.
 */
const NEXT_BATCH = `
  SELECT f.pos AS saved, (SELECT expired FROM aepkit.retention), batch.* FROM (SELECT pos FROM aepkit.followers WHERE holder = $1 AND lease > now() LIMIT 1) AS f
  LEFT JOIN LATERAL (${limitBytes(`SELECT pos, sender, json FROM aepkit.events WHERE pos > f.pos AND pos <= $2
    AND (SELECT true FROM aepkit.deleted WHERE session = events.session) IS NULL ORDER BY pos LIMIT ${BATCH_EVENTS}`)}) AS batch ON true ORDER BY batch.pos`;

/** Saves nothing if a failover lost commit $3, since the offset now refers to unseen Events. */
const SAVE_OFFSET = `UPDATE aepkit.followers SET pos = greatest(pos, $2) WHERE holder = $1 AND EXISTS (SELECT FROM aepkit.commits WHERE tag = $3) RETURNING pos`;

interface NextRow {
  readonly saved: number;
  readonly expired: number;
  readonly pos: number | null;
  readonly sender: string;
  readonly json: string;
}

/** Runs named tasks on one process at a time. */
export class Followers {
  readonly #query: Query;
  readonly #log: SharedLog;
  readonly #onError: ((error: unknown) => void) | undefined;
  readonly #running = new Set<Follower>();
  readonly #leases = new EventEmitter().setMaxListeners(0);
  #isClosed = false;

  constructor(query: Query, log: SharedLog, onError: ((error: unknown) => void) | undefined) {
    this.#query = query;
    this.#log = log;
    this.#onError = onError;
    log.on('notice', (topic) => {
      if (topic === 'released') this.#leases.emit('released');
    });
  }

  follow(name: string, handler: FollowHandler): Follower {
    return this.lead(name, async (signal, holder) => {
      const { offset } = this.#log;
      const hasMore = await this.#handleNext(name, holder, handler);
      if (!hasMore && this.#log.offset === offset) await waitFor(this.#log, 'commit', signal);
    });
  }

  /**
   * Repeats `step` while this process holds the named lease. A frozen or partitioned process can
   * still be mid-step after its lease expires, so each step must guard its own writes.
   */
  lead(name: string, step: (signal: AbortSignal, holder: string) => Promise<void>): Follower {
    if (this.#isClosed) throw new LogError('closed', 'the log is closed. Open it again');
    const holder = randomUUID();
    const start = this.#log.offset;
    const work = new AbortController();
    const lease = new AbortController();
    let heldUntil = 0;

    const renewLease = async (): Promise<void> => {
      const askedAt = performance.now();
      const rows = await this.#query(ACQUIRE_LEASE, escaped(name), holder, start);
      heldUntil = rows.length > 0 ? askedAt + LEASE_MS : 0;
      this.#leases.emit(holder);
      await waitFor(this.#leases, 'released', lease.signal);
    };
    const stepOrWait = (): Promise<void> =>
      performance.now() < heldUntil
        ? step(work.signal, holder)
        : waitFor(this.#leases, holder, work.signal);
    const leaseLoop = repeat(renewLease, lease.signal, this.#onError);
    const workLoop = repeat(stepOrWait, work.signal, this.#onError);

    const follower = {
      close: async (): Promise<void> => {
        work.abort();
        await within(systemTimers, CLOSE_TIMEOUT_MS, workLoop);
        lease.abort();
        await leaseLoop;
        // If this fails, the lease expires instead.
        await this.#query(RELEASE_LEASE, holder).catch(() => undefined);
        this.#log.notify('released');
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

  /** Handles one batch, and returns whether there are more. */
  async #handleNext(name: string, holder: string, handler: FollowHandler): Promise<boolean> {
    const { offset, head } = this.#log;
    const rows = await this.#query<NextRow>(NEXT_BATCH, holder, offset);
    const last = rows.at(-1);
    if (last === undefined || last.saved >= offset) return false;

    if (last.pos !== null) {
      const events = rows.map(({ json, pos }) => new LogEvent(json, pos ?? 0));
      await handler({ events, senders: rows.map(({ sender }) => sender) });
    }
    const nextOffset = last.pos ?? offset;
    const saved = await this.#query(SAVE_OFFSET, holder, nextOffset, head.tag);
    if (last.saved < last.expired) {
      this.#onError?.(
        new LogError(
          'replay-evicted',
          `Events expired before the follower ${name} got them. Keep it running, or keep Events for longer`,
        ),
      );
    }
    return saved.length > 0 && nextOffset < offset;
  }
}
