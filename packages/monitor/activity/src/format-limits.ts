// Words for usage limits. The page, the command and notifications share them.
import { DAY_MS, formatAge, formatClock, formatDate, HOUR_MS, startOfDay } from './format-time.js';

/** From this percentage on, a limit or a context is nearly full. */
export const NEARLY_FULL_PERCENT = 80;
/** From this percentage on, lists show the context of a session. */
export const NOTABLE_CONTEXT_PERCENT = 60;

/** Lists mention a cache in its last ten minutes, if its end costs at least a quarter dollar. */
const CACHE_NOTICE = { ms: 600_000, usd: 0.25 };

/** Returns whether a cache ends soon, and is worth a remark. */
export function isCacheEnding(
  { endsAt, extraUsd }: { readonly endsAt: number; readonly extraUsd: number | null },
  now: number,
): boolean {
  return endsAt > now && endsAt - now <= CACHE_NOTICE.ms && (extraUsd ?? 0) >= CACHE_NOTICE.usd;
}

/** Returns the period of a limit: `5h`, `Week`, `30d`. */
export function formatWindow(ms: number): string {
  // Vendors have reported periods that are a minute short.
  const rounded = Math.round(ms / HOUR_MS) * HOUR_MS;
  return rounded === 7 * DAY_MS ? 'Week' : formatAge(rounded || ms);
}

/** Returns a whole percentage. It is 100 only if all is used. */
export function roundPercent(percent: number): number {
  return percent < 100 ? Math.min(99, Math.round(percent)) : 100;
}

/** Returns when a limit resets, in local time: `15:00` today, else `Mon 09:00` or `Nov 3 09:00`. */
export function formatReset(at: number, now: number): string {
  if (startOfDay(at) === startOfDay(now)) return formatClock(at);
  const day = at - now <= 7 * DAY_MS ? new Date(at).toDateString().slice(0, 3) : formatDate(at);
  return `${day} ${formatClock(at)}`;
}
