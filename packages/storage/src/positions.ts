import { positionOf } from '@aepkit/envelope';
import type { HistoryReader, SessionSummary } from '@aepkit/history';
import type { StoredSession } from '@aepkit/plugin';

const PAGE_SESSIONS = 1000;

/** Returns the position of the last stored Event of each session. */
export async function readPositions(history: HistoryReader): Promise<StoredSession[]> {
  const positions = [];
  let before: SessionSummary | undefined;
  do {
    const page = await history.sessions({ limit: PAGE_SESSIONS, before });
    for (const { source, session } of page) {
      for await (const { event } of history.events({ source, session, order: 'descending' })) {
        const position = positionOf(event);
        // Events without a position can follow the last one that has one.
        if (position === undefined) continue;
        positions.push({ source, ...position });
        break;
      }
    }
    before = page[PAGE_SESSIONS - 1];
  } while (before !== undefined);
  return positions;
}
