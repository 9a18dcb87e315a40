// Formats usage limits for the page, the CLI and notifications.
import { DAY_MS, formatAge, formatClock, formatDate, HOUR_MS, startOfDay } from './format-time.js';

/** The threshold at which a limit or a context window counts as nearly full. */
export const NEARLY_FULL_PERCENT = 80;
/** The threshold at which lists show a session's context usage. */
export const NOTABLE_CONTEXT_PERCENT = 60;

/** Formats a limit's period: `5h`, `Week`, `30d`. */
export function formatWindow(ms: number): string {
  // Vendors have reported periods that are a minute short.
  const rounded = Math.round(ms / HOUR_MS) * HOUR_MS;
  return rounded === 7 * DAY_MS ? 'Week' : formatAge(rounded || ms);
}

/** Rounds a percentage, but never up to 100. */
export function roundPercent(percent: number): number {
  return percent < 100 ? Math.min(99, Math.round(percent)) : 100;
}

/** Returns when a limit resets, in local time: `15:00` today, else `Mon 09:00` or `Nov 3 09:00`. */
export function formatReset(at: number, now: number): string {
  if (startOfDay(at) === startOfDay(now)) return formatClock(at);
  const day = at - now <= 7 * DAY_MS ? new Date(at).toDateString().slice(0, 3) : formatDate(at);
  return `${day} ${formatClock(at)}`;
}
