import type { History } from '@aepkit/history';

import type { AddRoute } from './api.js';
import { list, map, number, object, tuple } from './schema.js';

const HOUR_MS = 3_600_000;
const MINUTE_MS = 60_000;
const MAX_CALLS = 20_000;

/** Adds `GET /api/hour`. */
export function hourRoute(api: AddRoute, history: History): void {
  const answer = object({ from: number, minutes: map(list(tuple(number, number, number))) });
  api('GET /api/hour', { summary: 'calls per minute of the last hour, by session: minute, calls, failures', scope: 'observe', answer }, async () => {
    const from = Date.now() - HOUR_MS;
    const minutes: Record<number, [minute: number, calls: number, failed: number][]> = {};
    for (const { session, startedAt, outcome } of await history.rows('calls', { since: from, order: 'descending', limit: MAX_CALLS, columns: ['session', 'startedAt', 'outcome'] })) {
      const minute = Math.min(59, Math.floor((startedAt - from) / MINUTE_MS));
      const list = (minutes[session] ??= []);
      let bucket = list[0];
      // The latest call comes first, so that the limit drops the oldest ones.
      if (bucket?.[0] !== minute) list.unshift((bucket = [minute, 0, 0]));
      bucket[1] += 1;
      if (outcome === 'failed') bucket[2] += 1;
    }
    return { from, minutes };
  });
}
