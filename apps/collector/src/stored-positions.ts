import { positionOf } from '@aepkit/envelope';
import type { History, SessionSummary } from '@aepkit/history';

const PAGE = 1000;

/** Position of the last stored Event of a session. */
export interface StoredPosition {
  readonly source: string;
  readonly session: string;
  readonly epoch: number;
  readonly seq: number;
}

/** Returns how far each session is stored. */
export async function storedPositions(history: Pick<History, 'sessions' | 'events'>): Promise<StoredPosition[]> {
  const positions: StoredPosition[] = [];
  for (let before: SessionSummary | undefined, isLast = false; !isLast; ) {
    const page = await history.sessions({ limit: PAGE, ...(before === undefined ? {} : { before }) });
    for (const { source, session } of page) {
      for await (const { event } of history.events({ source, session, order: 'descending' })) {
        const position = positionOf(event);
        // Events without a position can follow the last one that has one.
        if (position === undefined) continue;
        positions.push({ source, ...position });
        break;
      }
    }
    before = page.at(-1);
    isLast = page.length < PAGE;
  }
  return positions;
}
