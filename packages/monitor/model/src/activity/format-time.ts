// Formats times and durations for the page, the CLI, notifications and exports. Times are given in
// Unix milliseconds and shown in the local zone. Dates avoid `Intl`, whose first use would delay
// the page by 30 ms.
const MINUTE_MS = 60_000;
export const HOUR_MS = 3_600_000;
export const DAY_MS = 86_400_000;

/** Returns `13:02`. */
export function formatClock(at: number): string {
  return formatSeconds(at).slice(0, 5);
}

/** Returns `13:02:45`. */
export function formatSeconds(at: number): string {
  return new Date(at).toTimeString().slice(0, 8);
}

/** Returns `Dec 17`, adding the year if `now` is in a different one. */
export function formatDate(at: number, now: number = at): string {
  const date = new Date(at);
  const day = `${date.toDateString().slice(4, 7)} ${date.getDate()}`;
  const year = date.getFullYear();
  return year === new Date(now).getFullYear() ? day : `${day}, ${year}`;
}

/** Returns `13:02`, `Yesterday` or `Dec 17`. */
export function formatWhen(at: number, now: number): string {
  const day = startOfDay(at);
  if (day === startOfDay(now)) return formatClock(at);
  return day === startOfDay(now, -1) ? 'Yesterday' : formatDate(at, now);
}

/** Returns `13:02` today, and otherwise `Dec 17, 13:02`. */
export function formatTime(at: number, now: number): string {
  const isToday = startOfDay(at) === startOfDay(now);
  return isToday ? formatClock(at) : `${formatDate(at, now)}, ${formatClock(at)}`;
}

/** Returns local midnight, `offset` days after the day of `at`. */
export function startOfDay(at: number, offset = 0): number {
  const date = new Date(at);
  return new Date(date.getFullYear(), date.getMonth(), date.getDate() + offset).getTime();
}

const UNITS = [
  ['d', DAY_MS],
  ['h', HOUR_MS],
  ['m', MINUTE_MS],
  ['s', 1000],
] as const;

/** Returns a duration in its two largest units: `4m 10s`, `2h`, `3d 4h`. */
export function formatDuration(ms: number, units = 2): string {
  const roundedMs = Math.round(ms / 1000) * 1000;
  const first = UNITS.findIndex(([, size]) => roundedMs >= size);
  if (first < 0) return '0s';
  const parts = UNITS.slice(first, first + units).map(([unit, size], index) => {
    const largerUnitMs = UNITS[first + index - 1]?.[1] ?? Infinity;
    const count = Math.floor((roundedMs % largerUnitMs) / size);
    return count === 0 ? '' : `${count}${unit}`;
  });
  return parts.join(' ').trim();
}

/** Returns a duration in its largest unit: `32s`, `4m`. */
export function formatAge(ms: number): string {
  return formatDuration(ms, 1);
}

/** Returns `just now`, `12m ago`, `Yesterday` or `Dec 17`. */
export function formatAgo(at: number, now: number): string {
  if (now - at < MINUTE_MS) return 'just now';
  return now - at < 12 * HOUR_MS ? `${formatAge(now - at)} ago` : formatWhen(at, now);
}

/** Returns the duration of a call, with tenths below ten seconds: `0.4s`, `39s`. */
export function formatCallDuration(ms: number): string {
  // 9950 ms and above would round to `10.0s`.
  return ms < 9950 ? `${(ms / 1000).toFixed(1)}s` : formatDuration(ms);
}
