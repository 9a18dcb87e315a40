import { formatDuration } from '@aepkit/activity';

import { date, isSameDay, weekday } from '../format.js';

/** Returns the name of a day on an axis with `days` days. */
export function dayName(since: number, now: number, days: number): string {
  if (isSameDay(since, now)) return 'today';
  return (days > 7 ? date : weekday)(since);
}

/** Returns a length of time that fits a column: `22 m`, `6 h 52 m`. */
export function shortDuration(ms: number): string {
  if (ms < 100) return `${Math.round(ms)} ms`;
  if (ms < 9950) return `${(ms / 1000).toFixed(1)} s`;
  return formatDuration(ms < 3_600_000 && ms >= 60_000 ? Math.round(ms / 60_000) * 60_000 : ms).replaceAll('min', 'm');
}

/** Returns a number of tokens: `840`, `12 k`, `5.7 M`. */
export function tokens(count: number): string {
  if (count < 1000) return String(count);
  if (count < 999_500) return `${Math.round(count / 1000)} k`;
  return `${(count / 1_000_000).toFixed(1)} M`;
}
