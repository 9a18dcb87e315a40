import { positionOf } from '@aepkit/envelope';
import type { HistoryReader, SessionSummary } from '@aepkit/history';
import type { StoredSession } from '@aepkit/plugin';

const PAGE_SESSIONS = 1000;

/** Returns each session's last stored position. */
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
    // Skip trailing Events without a position, such as commands.
    if (position !== undefined) return { source, ...position };
  }
  return undefined;
}
