// Notices replies that arrived after the prompt cache had expired.
import type { LastResponse, SessionActivity } from './activity.js';
import type { Usage } from './rows.js';

/** The shortest time for which providers keep a prompt, and the longer one that they sell. */
const CACHE_MS = 5 * 60_000;
const LONG_CACHE_MS = 60 * 60_000;
/** A warm cache also misses the end of a prompt, because providers store it in blocks. */
const MIN_MISSED_SHARE = 0.2;

/**
 * Returns what the first response of a turn lost to an expired cache. A cache belongs to one model,
 * and the sum of several requests doesn't show what the first of them found in it.
 */
export function findCacheMiss(
  last: LastResponse | undefined,
  { time, model, requests, inputTokens, cacheReadTokens }: Usage,
): Pick<Usage, 'expiredTokens' | 'idleMs'> | undefined {
  if (last?.model !== model || requests !== 1) return undefined;
  const idleMs = time - last.time;
  const reusable = Math.min(last.inputTokens, inputTokens);
  const expiredTokens = reusable - cacheReadTokens;
  const hasExpired = idleMs > last.cacheMs && expiredTokens > reusable * MIN_MISSED_SHARE;
  return hasExpired ? { expiredTokens, idleMs } : undefined;
}

/** Remembers what a response has left in the cache. */
export function rememberResponse(activity: SessionActivity, response: Usage): void {
  const { time, model, requests, inputTokens, cacheReadTokens, cacheWriteTokens } = response;
  const last = activity.lastResponse;
  // The transcript of a subagent can be read after later responses of the main agent.
  if (last !== undefined && time < last.time) return;

  // Some providers report only reads, so after a miss the session has to show that it uses a cache.
  const usesCache = cacheReadTokens + cacheWriteTokens + activity.cacheReadTokens > 0;
  if (requests !== 1 || !usesCache) {
    delete activity.lastResponse;
    return;
  }
  const writtenMs = response.cacheWrite1hTokens > 0 ? LONG_CACHE_MS : CACHE_MS;
  const cacheMs = cacheWriteTokens > 0 ? writtenMs : (last?.cacheMs ?? CACHE_MS);
  activity.lastResponse = { time, model, inputTokens, cacheMs };
}
