import { type AepEvent, timeMs } from '@aepkit/envelope';
import { idTimeMs } from '@aepkit/envelope/internal';
import type { EventLog } from '@aepkit/hub';
import { findFirst } from '@aepkit/hub/internal';
import { CLAIM_TYPE } from '@aepkit/taxonomy/internal';

import type { OpenStore } from './definition.js';

/**
 * Returns how far back a store goes, in Unix seconds. An empty one starts now. Undefined if its
 * first Event is dated in the future, which only shows that the sender's clock is wrong.
 *
 * If that Event was sent late, as from an old log file, the store seems to go back further than it
 * does. A log in memory starts no earlier than its process.
 */
export async function findStoreStart(store: OpenStore): Promise<number | undefined> {
  const oldest = await (store.oldestTime?.() ?? readFirstTime(store.events));
  const now = Date.now();
  // Emitters resend a few old Events to a new log in memory, but not those in between.
  const earliest = store.events.durable === true ? -Infinity : Math.floor(performance.timeOrigin);
  const start = oldest === undefined ? now : Math.max(oldest, earliest);
  return start <= now ? start / 1000 : undefined;
}

async function readFirstTime(log: EventLog): Promise<number | undefined> {
  const first = await findFirst(log, log.offset());
  return first && emittedAt(first.wire.event);
}

/**
 * A claim repeats an old `time`, but its id has the true one. Skipping claims instead could mean
 * reading the whole store.
 */
function emittedAt({ type, id, time }: AepEvent): number | undefined {
  return type === CLAIM_TYPE ? idTimeMs(id) : timeMs(time);
}
