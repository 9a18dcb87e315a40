const DATE = '[0-9]{4}-(?:0[1-9]|1[0-2])-(?:0[1-9]|[12][0-9]|3[01])';
const HOUR_AND_MINUTE = '(?:[01][0-9]|2[0-3]):[0-5][0-9]';
const SECOND = '(?:[0-5][0-9]|60)(?:\\.[0-9]+)?';
const ZONE = `(?:[Zz]|[+-]${HOUR_AND_MINUTE})`;
/** Grammar of RFC 3339 §5.6, with the range of each part. */
export const DATE_TIME: Readonly<RegExp> = new RegExp(
  `^${DATE}[Tt]${HOUR_AND_MINUTE}:${SECOND}${ZONE}$`,
);

const MONTH_INDEX = 'YYYY-'.length;
const DAY_INDEX = 'YYYY-MM-'.length;
const SECONDS_INDEX = 'YYYY-MM-DDTHH:MM:'.length;
const DIGIT_ZERO = 0x30;
const DAYS_PER_MONTH = [31, 28, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31] as const;

/**
 * Whether a string is an RFC 3339 date-time with a time zone and a valid date (AEP-0001 §5.1).
 *
 * Allows lowercase `t` and `z`, any number of fraction digits, and second 60 for leap seconds, but
 * not hour 24.
 */
export function isRfc3339(time: string): boolean {
  if (!DATE_TIME.test(time)) return false;
  // The pattern allows 31 days in every month.
  const day = twoDigits(time, DAY_INDEX);
  return day <= 28 || day <= daysInMonth(Number(time.slice(0, 4)), twoDigits(time, MONTH_INDEX));
}

function daysInMonth(year: number, month: number): number {
  if (month === 2 && year % 4 === 0 && (year % 100 !== 0 || year % 400 === 0)) return 29;
  return DAYS_PER_MONTH[month - 1] ?? 0;
}

function twoDigits(time: string, index: number): number {
  return (time.charCodeAt(index) - DIGIT_ZERO) * 10 + time.charCodeAt(index + 1) - DIGIT_ZERO;
}

/**
 * Returns an RFC 3339 date-time, such as the `time` of an Event, in milliseconds since 1970. Second
 * 60, a leap second, counts as second 59.
 *
 * @throws RangeError if the string is anything else. Check untrusted text with `isRfc3339` first.
 */
export function timeMs(time: string): number {
  // `Date.parse` would guess: it reads `1` as a year or month, and February 30 as a day in March.
  if (!isRfc3339(time)) throw new RangeError('the time must be an RFC 3339 date-time with a zone');
  const text = truncateToMs(time);
  if (!text.startsWith('60', SECONDS_INDEX)) return Date.parse(text);
  return Date.parse(`${text.slice(0, SECONDS_INDEX)}59${text.slice(SECONDS_INDEX + 2)}`);
}

/** V8 drops the leading zeros of a fraction with over nine digits: `.0123456789` becomes 123 ms. */
function truncateToMs(time: string): string {
  if (time.length <= 'YYYY-MM-DDTHH:MM:SS.123456789Z'.length) return time;
  return time.replace(/(\.[0-9]{3})[0-9]+/, '$1');
}
