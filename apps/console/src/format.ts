// All formatting of the page: times, numbers and addresses. Times are in milliseconds since 1970.
import {
  describeState,
  formatCallDuration,
  formatCost,
  formatDuration,
  GUESS_NOTE,
  STATE_NAMES,
  visibleText as visible,
} from '@aepkit/activity';
import { formatCount } from '@aepkit/utils';

// The page shares these with the `aep` command. `visible` escapes characters that could hide a part
// of a string: use it for all text of agents.
export {
  describeState,
  formatCallDuration,
  formatCost,
  formatDuration,
  GUESS_NOTE,
  STATE_NAMES,
  visible,
};

/** One minute in milliseconds. */
export const MINUTE_MS = 60_000;
/** One hour in milliseconds. */
export const HOUR_MS = 3_600_000;
/** One day in milliseconds. */
export const DAY_MS = 86_400_000;

/** Returns a time: `13:02` today, `Wed 13:02` in the last six days, `3 Nov` before. */
export function formatTime(at: number, now: number): string {
  if (isSameDay(at, now)) return formatClock(at);
  // Six days, so that the name of a day never is that of today.
  return now - at < 6 * DAY_MS ? `${formatWeekday(at)} ${formatClock(at)}` : formatDate(at);
}

/** Returns the time of day: `13:02`. */
export function formatClock(at: number): string {
  return timeWithSeconds(at).slice(0, 5);
}

/**
 * Returns a day of the week: `Wed`. It is English, as the page is. This avoids `Intl`, whose first
 * use would delay the page by 30 ms.
 */
export function formatWeekday(at: number): string {
  return new Date(at).toDateString().slice(0, 3);
}

/** Returns a day: `3 Nov`. */
export function formatDate(at: number): string {
  return `${new Date(at).getDate()} ${new Date(at).toDateString().slice(4, 7)}`;
}

/** Returns the time of day: `13:02:45`. */
export function timeWithSeconds(at: number): string {
  return new Date(at).toTimeString().slice(0, 8);
}

/** Returns whether two times are on one day, in the time zone of the browser. */
export function isSameDay(a: number, b: number): boolean {
  return new Date(a).toDateString() === new Date(b).toDateString();
}

/** Returns a message of the collector as a sentence. Its messages start in lower case. */
export function sentence(text: string): string {
  return visible(text.charAt(0).toUpperCase() + text.slice(1));
}

/** Returns how many questions wait: `2 ask you`. */
export function askCount(count: number): string {
  return count === 1 ? '1 asks you' : `${count} ask you`;
}

/** Returns a part of a whole: `93 %`, `0.4 %`. */
export function percent(part: number, whole: number): string {
  const value = (100 * part) / Math.max(1, whole);
  return `${value.toFixed(value > 0 && value < 1 ? 1 : 0)} %`;
}

/** Returns the calls of a turn: `12 calls, 3 failed`. */
export function callCount(counts: Record<'calls' | 'failedCalls', number | null>): string {
  const { calls, failedCalls } = counts;
  if (calls === null) return 'reading calls…';
  return `${formatCount(calls, 'call')}${failedCalls === 0 ? '' : `, ${failedCalls} failed`}`;
}

/**
 * New values for parameters of an address. Null, undefined and an empty string remove a parameter.
 */
export type QueryChanges = Readonly<Record<string, string | number | null | undefined>>;

/** Returns a path with a changed query. */
export function withQuery(path: string, changes: QueryChanges): string {
  // `URL` needs an origin, but only its query is used.
  const url = new URL(path, 'http://page/');
  for (const [name, value] of Object.entries(changes)) {
    if ((value ?? '') === '') url.searchParams.delete(name);
    else url.searchParams.set(name, String(value));
  }
  return path.replace(/\?.*/, '') + url.search;
}

/** Returns the last folder of a session's project. */
export function projectName({ project }: { readonly project?: string | null }): string {
  return visible(project?.split(/[\\/]/).at(-1) ?? '');
}
