import type { LogOffset } from '@aepkit/hub';
import { findLast } from '@aepkit/hub/internal';

import { type Query, STATEMENT_TIMEOUT_MS } from './database.js';

/** Whether the commit that includes the offset $1 began before the time $2. */
const IS_EARLIER = `
  SELECT extract(epoch FROM at) * 1000 < $2 AS is_earlier
  FROM aepkit.commits
  WHERE pos >= $1
  ORDER BY pos
  LIMIT 1`;

const NOW = 'SELECT (extract(epoch FROM clock_timestamp()) * 1000)::float8 AS now';

/** The end of the commit before the first one in ($1, $3] that began at or after the time $2. */
const LAST_EARLIER = `
  SELECT coalesce(max(pos), $1) AS pos
  FROM aepkit.commits
  WHERE pos > $1 AND pos <= $3
    AND pos < coalesce((
      SELECT pos
      FROM aepkit.commits
      WHERE pos > $1 AND pos <= $3
        AND extract(epoch FROM at) * 1000 >= $2
      ORDER BY pos
      LIMIT 1
    ), $3 + 1)`;

/** Implements `EventLog.findOffset` as a binary search, which saves every commit another index. */
export async function findOffset(query: Query, time: number, end: LogOffset): Promise<LogOffset> {
  // Commits are dated by the database's clock, which may be behind ours.
  const [clock] = await query<{ now: number }>(NOW);
  const since = time - Math.max(0, Date.now() - (clock?.now ?? Infinity));
  // A commit is dated before it waits for its turn, and can be overtaken until it times out.
  const safeTime = since - STATEMENT_TIMEOUT_MS;
  const safe = await findLast(0, end, async (offset) => {
    const [commit] = await query<{ is_earlier: boolean }>(IS_EARLIER, offset, safeTime);
    return commit?.is_earlier === true;
  });
  const [last] = await query<{ pos: number }>(LAST_EARLIER, safe, since, end);
  return last?.pos ?? safe;
}
