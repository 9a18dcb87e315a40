// A lease is a value that its holder keeps rewriting. Another process takes it once it has seen no
// change for as long as the value says, so no two clocks are ever compared.
import { randomUUID } from 'node:crypto';

import { type Lease, LEASE_MS } from '@aepkit/hub/durable';
import { delay, systemTimers } from '@aepkit/utils';

import { POLL_MS } from './connection.js';
import type { State } from './state.js';

interface StoredLease {
  readonly holder: string;
  readonly ms: number;
}

export function createLease(state: State, name: string): Lease {
  const key = `lease ${name}`;
  const holder = randomUUID();
  let seen = { revision: 0, at: 0 };

  /** Sets the lease to last this long, if it's ours, or if it has run out and `mayTake` is set. */
  async function write(ms: number, mayTake = false): Promise<boolean> {
    const { value, revision } = await state.get(key);
    const lease = value as StoredLease | undefined;
    if (revision !== seen.revision) seen = { revision, at: performance.now() };
    const isFree = mayTake && performance.now() - seen.at >= (lease?.ms ?? 0);
    return (isFree || lease?.holder === holder) && (await state.set(key, { holder, ms }, revision));
  }

  return {
    renew: () => write(LEASE_MS, true),
    wait: (signal) => delay(systemTimers, POLL_MS, signal),
    extend: (ms) => write(Math.max(ms, LEASE_MS)),
    release: () => write(0),
  };
}
