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
    for (const summary of page) {
      const position = await readLastPosition(history, summary);
      if (position !== undefined) positions.push(position);
    }
    before = page[PAGE_SESSIONS - 1];
  } while (before !== undefined);
  return positions;
}

async function readLastPosition(
  history: HistoryReader,
  { source, session }: SessionSummary,
): Promise<StoredSession | undefined> {
  for await (const { event } of history.events({ source, session, order: 'descending' })) {
    const position = positionOf(event);
    // Events without a position can follow the last one that has one.
    if (position !== undefined) return { source, ...position };
  }
  return undefined;
}
