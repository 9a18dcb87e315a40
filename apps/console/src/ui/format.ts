// Times, numbers and addresses as the page writes them. Times are in milliseconds since 1970.
// Dates avoid `Intl`, whose first use would delay the page by 30 ms.
import { formatCost, visibleText as visible } from '@aepkit/activity';
import { formatCount } from '@aepkit/utils';

// `visible` escapes characters that could hide part of a string. Use it for all agent text.
export { formatCost, visible };

export const MINUTE_MS = 60_000;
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

/** Returns `Dec 17`, with the year if it isn't that of `now`. */
export function formatDate(at: number, now = at): string {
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
  const whole = Math.round(ms / 1000) * 1000;
  const first = UNITS.findIndex(([, size]) => whole >= size);
  if (first < 0) return '0s';
  const parts = UNITS.slice(first, first + units).map(([unit, size], index) => {
    const larger = UNITS[first + index - 1]?.[1] ?? Infinity;
    const count = Math.floor((whole % larger) / size);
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
  // From 9950 ms on, the tenths would round to `10.0s`.
  return ms < 9950 ? `${(ms / 1000).toFixed(1)}s` : formatDuration(ms);
}

/** Returns `1,284`. */
export function formatNumber(value: number): string {
  return value.toLocaleString('en');
}

/** Returns `12 tool calls, 3 failed`. */
export function formatCalls({
  calls,
  failedCalls,
}: Record<'calls' | 'failedCalls', number | null>) {
  if (calls === null) return 'Tool calls are still being imported';
  return formatCount(calls, 'tool call') + (failedCalls ? `, ${failedCalls} failed` : '');
}

/** Capitalizes a message. The collector's start in lower case. */
export function sentence(text: string): string {
  return visible(text.charAt(0).toUpperCase() + text.slice(1));
}

/** Returns `aepkit: search history` for `mcp__aepkit__search_history`. */
export function nameTool(tool: string): string {
  const [, server, name] = /^mcp__(.+?)__(.+)$/.exec(tool) ?? [];
  return visible(name === undefined ? tool : `${server ?? ''}: ${name.replaceAll('_', ' ')}`);
}

/** Splits a path after its last separator. */
export function splitPath(path: string): { readonly folder: string; readonly base: string } {
  const end = Math.max(path.lastIndexOf('/'), path.lastIndexOf('\\')) + 1;
  return { folder: path.slice(0, end), base: path.slice(end) };
}

/** Joins the class names that apply. */
export function classes(...names: (string | false | undefined)[]): string {
  return names.filter(Boolean).join(' ');
}

export function clamp(value: number, min: number, max: number): number {
  return Math.max(min, Math.min(max, value));
}

type QueryValue = string | number | null | undefined;
/** New values for query parameters. An empty value removes one, and a list repeats it. */
export type QueryChanges = Readonly<Record<string, QueryValue | readonly QueryValue[]>>;

/** Returns a path with a changed query. */
export function withQuery(path: string, changes: QueryChanges): string {
  // `URL` needs an origin, but only its query is used.
  const url = new URL(path, 'http://page/');
  for (const [name, values] of Object.entries(changes)) {
    url.searchParams.delete(name);
    for (const value of [values].flat()) {
      if ((value ?? '') !== '') url.searchParams.append(name, String(value));
    }
  }
  return path.replace(/\?.*/, '') + url.search;
}
