import { timeMs } from '@aepkit/envelope';
import type { EventLog } from '@aepkit/hub';
import { replayRemaining } from '@aepkit/hub/internal';

import type { OpenStore } from './definition.js';

/**
 * Returns how far back a store goes, in Unix seconds. An empty one starts now. Undefined if its
 * first Event is dated in the future, which only shows that the sender's clock is wrong.
 */
export async function findStoreStart(store: OpenStore): Promise<number | undefined> {
  const oldest = await (store.oldestTime?.() ?? readFirstTime(store.events));
  const now = Date.now();
  const start = oldest ?? now;
  return start <= now ? start / 1000 : undefined;
}

async function readFirstTime(log: EventLog): Promise<number | undefined> {
  for await (const chunk of replayRemaining(log, 0, log.offset(), { skipEvicted: true })) {
    const first = chunk === 'gap' ? undefined : chunk.find((step) => step.type === 'event');
    if (first !== undefined) return timeMs(first.wire.event.time);
  }
  return undefined;
}
