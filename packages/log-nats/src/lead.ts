// A lease is a value that its holder keeps rewriting. Another process takes it once it has seen no
// change for as long as the value says, so no two clocks are ever compared.
import { randomUUID } from 'node:crypto';

import type { Follower } from '@aepkit/hub';
import { after, backgroundTimers, delay, systemTimers, Wakeup, within } from '@aepkit/utils';

import { POLL_MS } from './connection.js';
import type { State } from './state.js';

const LEASE_MS = 6000;
/** How long `close` waits for a running task. */
const CLOSE_TIMEOUT_MS = 5000;

interface Lease {
  readonly holder: string;
  readonly ms: number;
}

/** Implements `EventLog.lead`. */
export function lead(
  state: State,
  name: string,
  task: (signal: AbortSignal) => Promise<void>,
  graceMs: number,
): Follower {
  const key = `lease ${name}`;
  const holder = randomUUID();
  const working = new AbortController();
  const renewing = new AbortController();
  const changed = new Wakeup();
  /** Set while we hold the lease. */
  let held: AbortController | undefined;
  let cancelExpiry: (() => void) | undefined;
  let seen = { revision: 0, at: 0 };

  /** Sets the lease to last this long, if it's ours, or if it has run out and `mayTake` is set. */
  async function write(ms: number, mayTake = false): Promise<boolean> {
    const { value, revision } = await state.get(key);
    const lease = value as Lease | undefined;
    if (revision !== seen.revision) seen = { revision, at: performance.now() };
    const isFree = mayTake && performance.now() - seen.at >= (lease?.ms ?? 0);
    return (isFree || lease?.holder === holder) && (await state.set(key, { holder, ms }, revision));
  }

  function lose(): void {
    held?.abort();
    held = undefined;
  }

  async function renew(): Promise<void> {
    const askedAt = performance.now();
    const leftMs = (await write(LEASE_MS, true)) ? askedAt + LEASE_MS - performance.now() : 0;
    cancelExpiry?.();
    if (leftMs > 0) {
      held ??= new AbortController();
      cancelExpiry = after(backgroundTimers, leftMs, lose);
      changed.wake();
    } else {
      lose();
    }
    await delay(systemTimers, POLL_MS, renewing.signal);
  }

  const { connection } = state;
  const renewals = connection.repeat(renew, renewing.signal);
  const work = connection.repeat(() => (held ? task(held.signal) : changed.wait()), working.signal);
  // If this fails, the lease runs out instead.
  const shorten = (ms: number): Promise<unknown> => write(ms).catch(() => undefined);

  return {
    async close() {
      working.abort();
      held?.abort();
      changed.wake();
      const hasEnded = await within(
        systemTimers,
        CLOSE_TIMEOUT_MS,
        work.then(() => true),
      );
      renewing.abort();
      await renewals;
      cancelExpiry?.();
      await shorten(hasEnded === true ? 0 : Math.max(graceMs, LEASE_MS));
      if (hasEnded !== true) void work.then(() => shorten(0));
    },
  };
}
