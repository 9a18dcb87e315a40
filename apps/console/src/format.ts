import { formatDuration, visibleText as visible } from '@aepkit/activity';

export { visible };

/** Returns the length of a call: `0.4 s`, `39 s`. */
export function callLength(ms: number): string {
  return ms < 9950 ? `${(ms / 1000).toFixed(1)} s` : formatDuration(ms);
}

const DAY_MS = 86_400_000;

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

export function timeWithSeconds(at: number): string {
  const date = new Date(at);
  return [date.getHours(), date.getMinutes(), date.getSeconds()].map((part) => String(part).padStart(2, '0')).join(':');
}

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
