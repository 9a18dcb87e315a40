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

/** Implements `EventLog.findOffset` as a binary search, which saves every commit another index. */
export function findOffset(query: Query, time: number, end: LogOffset): Promise<LogOffset> {
  // A commit is dated before it waits for its turn, and can be overtaken until it times out.
  const safeTime = time - STATEMENT_TIMEOUT_MS;
  return findLast(0, end, async (offset) => {
    const [commit] = await query<{ is_earlier: boolean }>(IS_EARLIER, offset, safeTime);
    return commit?.is_earlier === true;
  });
}
