// Detects replies that arrived after the prompt cache had expired.
import type { LastResponse, SessionActivity } from './activity.js';
import type { Usage } from './rows.js';

/** Providers' minimum cache lifetime, and the extended one that they charge extra for. */
const CACHE_MS = 5 * 60_000;
const LONG_CACHE_MS = 60 * 60_000;
/** A warm cache also misses the end of a prompt, because providers store it in blocks. */
const MIN_MISSED_SHARE = 0.2;

/**
 * Returns what a turn's first response lost to an expired cache. Caches are per model, and a total
 * over several requests doesn't show what the first one found.
 */
export function findCacheMiss(
  last: LastResponse | undefined,
  { time, model, requests, inputTokens, cacheReadTokens }: Usage,
): Pick<Usage, 'expiredTokens' | 'idleMs'> | undefined {
  if (last?.model !== model || requests !== 1) return undefined;
  const idleMs = time - last.time;
  const reusableTokens = Math.min(last.inputTokens, inputTokens);
  const expiredTokens = reusableTokens - cacheReadTokens;
  const hasExpired = idleMs > last.cacheMs && expiredTokens > reusableTokens * MIN_MISSED_SHARE;
  return hasExpired ? { expiredTokens, idleMs } : undefined;
}

export function rememberResponse(activity: SessionActivity, response: Usage): void {
  const { time, model, requests, inputTokens, cacheReadTokens, cacheWriteTokens } = response;
  const last = activity.lastResponse;
  // A subagent's transcript can be read after the main agent's later responses.
  if (last !== undefined && time < last.time) return;

  // Some providers only report reads, so after a miss we rely on the session's earlier reads.
  const usesCache = cacheReadTokens + cacheWriteTokens + activity.cacheReadTokens > 0;
  if (requests !== 1 || !usesCache) {
    delete activity.lastResponse;
    return;
  }
  const writeTtlMs = response.cacheWrite1hTokens > 0 ? LONG_CACHE_MS : CACHE_MS;
  const cacheMs = cacheWriteTokens > 0 ? writeTtlMs : (last?.cacheMs ?? CACHE_MS);
  activity.lastResponse = { time, model, inputTokens, cacheMs };
}
