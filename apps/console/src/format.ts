// Formats times, numbers and addresses. Times are in milliseconds since 1970.
import { formatCount, formatDuration, type Turn, visibleText as visible } from '@aepkit/activity';

// `visible` escapes characters that could hide a part of a string. Use it for all text of agents.
export { visible };

/** Returns the duration of a call: `0.4 s`, `39 s`. */
export function callLength(ms: number): string {
  return ms < 9950 ? `${(ms / 1000).toFixed(1)} s` : formatDuration(ms);
}

/** One minute in milliseconds. */
export const MINUTE_MS = 60_000;
/** One day in milliseconds. */
export const DAY_MS = 86_400_000;

/** Returns a time: `13:02` today, `Wed 13:02` this week, `3 Nov` before. */
export function time(at: number, now: number): string {
  if (isSameDay(at, now)) return clock(at);
  return now - at < 6 * DAY_MS ? `${weekday(at)} ${clock(at)}` : date(at);
}

/** Returns the time of day: `13:02`. */
export function clock(at: number): string {
  return timeWithSeconds(at).slice(0, 5);
}

/** Returns a day of the week: `Wed`. It is English, as the page is. The first use of `Intl` would delay the page by 30 ms. */
export function weekday(at: number): string {
  return new Date(at).toDateString().slice(0, 3);
}

/** Returns a day: `3 Nov`. */
export function date(at: number): string {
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

/** Returns a message of the collector as a sentence. They start in lower case. */
export function sentence(text: string): string {
  return visible(text.charAt(0).toUpperCase() + text.slice(1));
}

/** Returns how many questions wait: `2 ask you`. */
export function asking(count: number): string {
  return count === 1 ? '1 asks you' : `${count} ask you`;
}

/** Returns US dollars: `$1.20`, `< $0.01`, or a dash if the price is not known. */
export function money(usd: number | null | undefined): string {
  if (typeof usd !== 'number') return '–';
  return usd > 0 && usd < 0.01 ? '< $0.01' : `$${usd.toLocaleString('en', { minimumFractionDigits: 2, maximumFractionDigits: 2 })}`;
}

/** Returns a part of a whole: `93 %`, `0.4 %`. */
export function percent(part: number, whole: number): string {
  const value = (100 * part) / Math.max(1, whole);
  return `${value.toFixed(value > 0 && value < 1 ? 1 : 0)} %`;
}

/** Returns the calls of a turn: `12 calls, 3 failed`. */
export function callCount({ calls, failedCalls }: Turn): string {
  return `${formatCount(calls, 'call')}${failedCalls === 0 ? '' : `, ${failedCalls} failed`}`;
}

/** Returns a path with a changed query. Null, undefined and an empty string remove a parameter. */
export function withQuery(path: string, changes: Readonly<Record<string, string | number | null | undefined>>): string {
  const url = new URL(path, 'http://page/');
  for (const [name, value] of Object.entries(changes)) {
    if ((value ?? '') === '') url.searchParams.delete(name);
    else url.searchParams.set(name, String(value));
  }
  return `${path.split('?', 1).join('')}${url.search}`;
}
