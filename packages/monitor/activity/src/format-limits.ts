// Words for usage limits. The page, the command and notifications share them.
import { formatCount } from '@aepkit/utils';

const HOUR_MS = 3_600_000;
const DAY_MS = 24 * HOUR_MS;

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

/** Returns the whole minutes until a time: `4 min`, or `under 1 min`. */
export function formatMinutesLeft(at: number, now: number): string {
  const minutes = Math.floor((at - now) / 60_000);
  return minutes < 1 ? 'under 1 min' : `${minutes} min`;
}

/** Returns the period of a limit: `5 hours`, `Week`, `30 days`. */
export function formatWindow(ms: number): string {
  // Vendors have reported periods that lack a minute.
  const hours = Math.max(1, Math.round(ms / HOUR_MS));
  if (hours === 7 * 24) return 'Week';
  return hours < 24 ? formatCount(hours, 'hour') : formatCount(Math.round(ms / DAY_MS), 'day');
}

/** Returns a whole percentage. It is 100 only if all is used. */
export function roundPercent(percent: number): number {
  return percent < 100 ? Math.min(99, Math.round(percent)) : 100;
}

/**
 * Returns when a limit resets, in local time: `15:00` today, else `Mon 09:00` or `Nov 03 09:00`.
 */
export function formatReset(at: number, now: number): string {
  const date = new Date(at);
  const clock = date.toTimeString().slice(0, 5);
  const day = date.toDateString();
  if (day === new Date(now).toDateString()) return clock;
  return `${at - now <= 7 * DAY_MS ? day.slice(0, 3) : day.slice(4, 10)} ${clock}`;
}
