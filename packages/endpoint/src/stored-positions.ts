import { positionOf, sessionKey } from '@aepkit/envelope';
import type { EventLog } from '@aepkit/hub';
import type { StoredSession } from '@aepkit/plugin';

/** Finds each session's last position by replaying the whole log. */
export async function replayPositions(log: EventLog): Promise<StoredSession[]> {
  const lastPositions = new Map<string, StoredSession>();
  for await (const chunk of log.replay({ type: 'all' }, log.offset())) {
    for (const { event } of chunk.flatMap((step) => (step.type === 'event' ? step.wire : []))) {
      const position = positionOf(event);
      if (position === undefined) continue;
      const stored = { source: event.source, ...position };
      lastPositions.set(sessionKey(stored), stored);
    }
  }
  return [...lastPositions.values()];
}
