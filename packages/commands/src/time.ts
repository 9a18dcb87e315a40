// Times as commands print and read them. Whatever they print, `parseTime` reads back.
import { timeMs } from '@aepkit/envelope';
import { isRfc3339 } from '@aepkit/envelope/internal';

const MONTHS = ['Jan', 'Feb', 'Mar', 'Apr', 'May', 'Jun', 'Jul', 'Aug', 'Sep', 'Oct', 'Nov', 'Dec'];
/** `08:00` at the end of a text, with optional seconds and zone. */
const CLOCK = /(?:^|T|,? )(\d\d:\d\d)(:\d\d(?:\.\d+)?)?(Z|[+-]\d\d:\d\d)?$/i;

const twoDigits = (value: number): string => (value < 10 ? `0${value}` : String(value));

function formatDay(date: Date): string {
  const year = String(date.getFullYear()).padStart(4, '0');
  return `${year}-${twoDigits(date.getMonth() + 1)}-${twoDigits(date.getDate())}`;
}

function formatClock(date: Date): string {
  return `${twoDigits(date.getHours())}:${twoDigits(date.getMinutes())}:${twoDigits(date.getSeconds())}`;
}

function formatOffset(date: Date): string {
  const minutes = Math.abs(date.getTimezoneOffset());
  const sign = date.getTimezoneOffset() > 0 ? '-' : '+';
  return `${sign}${twoDigits(Math.floor(minutes / 60))}:${twoDigits(minutes % 60)}`;
}

/**
 * Formats a local time as `2026-01-31 08:00:00`, without the date if it's that of `now`. When the
 * clocks go back, a time that comes round again also gets its offset, as in `02:30:00+01:00`.
 */
export function formatTime(ms: number, now?: number): string {
  const date = new Date(ms);
  // Setting an ambiguous local time selects its first occurrence.
  const isRepeat = new Date(ms).setHours(date.getHours()) !== date.getTime();
  const clock = formatClock(date) + (isRepeat ? formatOffset(date) : '');
  return now !== undefined && isSameDay(date, new Date(now))
    ? clock
    : `${formatDay(date)} ${clock}`;
}

function isSameDay(a: Date, b: Date): boolean {
  return (
    a.getDate() === b.getDate() &&
    a.getMonth() === b.getMonth() &&
    a.getFullYear() === b.getFullYear()
  );
}

/**
 * Parses a day, a time of day or both into epoch milliseconds. The defaults are today, midnight and
 * the local zone. Returns undefined for anything else, and for a day or time that doesn't exist.
 */
export function parseTime(text: string): number | undefined {
  const match = CLOCK.exec(text);
  const [, clock = '00:00', seconds = ':00', zone] = match ?? [];
  const day = resolveDay(match?.index === 0 ? 'today' : text.slice(0, match?.index));
  const local = `${day}T${clock}${seconds}`;
  if (!isRfc3339(local + (zone ?? 'Z'))) return undefined;
  if (zone !== undefined) return timeMs(local + zone);

  // `Date` moves a time that the clocks skip. That's only right for the start of a day.
  const date = new Date(local);
  return match === null || formatClock(date).startsWith(clock) ? date.getTime() : undefined;
}

/** Whether a text is a day such as `Dec 20` that is still to come this year. */
export function isAheadWithoutYear(text: string): boolean {
  const day = text.replace(CLOCK, '');
  return /^\w+ \d\d?$/.test(day) && resolveDay(day) > resolveDay('today');
}

/** Rewrites `today`, `yesterday`, `Jan 31` and `Jan 31, 2026` as `2026-01-31`. */
function resolveDay(text: string): string {
  const now = new Date(Date.now());
  const daysAgo = ['today', 'yesterday'].indexOf(text.toLowerCase());
  if (daysAgo >= 0) {
    return formatDay(new Date(now.getFullYear(), now.getMonth(), now.getDate() - daysAgo));
  }
  const [, month, day, year = now.getFullYear()] = /^(\w+) (\d\d?)(?:, (\d{4}))?$/.exec(text) ?? [];
  if (month === undefined) return text;
  return `${year}-${twoDigits(MONTHS.indexOf(month) + 1)}-${twoDigits(Number(day))}`;
}
