import type { EventLog, LogOffset } from '@aepkit/hub';
import { BoundedMap } from '@aepkit/utils';

import type { Query } from './database.js';
import type { SharedLog } from './shared-log.js';
import { PARTITION_SIZE } from './spans.js';
import { toMillis } from './sql.js';

const MAX_SEARCHES = 4096;

/** The first Event with a session in ($1, $2], if any, and the highest offset that's gone. */
const FIRST_EVENT = `
  SELECT
    expired,
    first.pos,
    (
      SELECT ${toMillis('at')}
      FROM aepkit.commits
      WHERE pos >= first.pos
      ORDER BY pos
      LIMIT 1
    ) AS time
  FROM aepkit.retention
  LEFT JOIN LATERAL (
    SELECT pos
    FROM aepkit.events
    WHERE pos > $1 AND pos <= $2
      AND pos > expired -- Skips the dead rows that retention has left.
      AND kind IS NOT NULL
    ORDER BY pos
    LIMIT 1
  ) AS first ON true`;

interface FirstEvent {
  readonly expired: number;
  readonly pos: number | null;
  readonly time: number | null;
}

/**
 * Implements `EventLog.findTime`. An idle log can gather millions of heartbeats after an offset
 * that's asked for on every scrape, so each search continues where the last one ended.
 */
export function createFindTime(query: Query, log: SharedLog): NonNullable<EventLog['findTime']> {
  let searches = new BoundedMap<LogOffset>(MAX_SEARCHES);
  log.on('reset', () => {
    searches = new BoundedMap(MAX_SEARCHES);
  });

  return async (offset) => {
    // A search that overlaps with a reset mustn't leave its result for later ones.
    const searched = searches;
    const end = log.offset;
    let after = searched.get(String(offset)) ?? offset;
    while (after < end) {
      const upTo = Math.min(end, after + PARTITION_SIZE);
      const [row] = await query<FirstEvent>(FIRST_EVENT, after, upTo);
      const { expired = 0, pos = null, time = null } = row ?? {};
      after = pos === null ? Math.max(upTo, expired) : pos - 1;
      searched.set(String(offset), after);
      if (pos !== null) return time ?? undefined;
    }
    return undefined;
  };
}
