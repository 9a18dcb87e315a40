import { useLoad } from './load.js';
import type { UsageReport } from './schemas/index.js';

const RELOAD_MS = 5000;

/** Returns costs in US dollars, by the key of a session or the number of a turn. The collector estimates them at list prices. */
export function useCosts(by: 'session' | 'turn', query: string | undefined, revision: unknown): ReadonlyMap<number | undefined, number> {
  const { data } = useLoad<UsageReport>(query && `usage?by=${by}&${query}&limit=1000`, revision, RELOAD_MS);
  return new Map(data?.rows.flatMap(({ key, turn, cost: { usd } }) => (usd === null ? [] : [[by === 'turn' ? turn : Number(key), usd] as const])));
}
