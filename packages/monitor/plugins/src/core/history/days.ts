import { invalidParameter } from '@aepkit/model/api/server';

/** One calendar day within a date range. Times are in Unix milliseconds. */
export interface Day {
  /** Date, such as `2026-01-31`. */
  readonly key: string;
  readonly since: number;
  /** End of the day, exclusive. */
  readonly until: number;
}

/**
 * Upper bound for the length of a day, in seconds. A date can last 48 hours if a country moves to
 * the other side of the date line.
 */
const LONGEST_DAY_S = 49 * 3600;
/** Three years. */
const MAX_DAYS = 1100;
export const DAY_MS = 86_400_000;
/** The longest period that {@link Calendar.listDays} accepts. */
export const MAX_LISTED_MS: number = MAX_DAYS * DAY_MS;

/** Date arithmetic in one time zone. */
export class Calendar {
  readonly zone: string;
  readonly #format: Intl.DateTimeFormat;

  /** Defaults to this machine's time zone, and throws a RouteError for an unknown one. */
  constructor(zone?: string) {
    try {
      // The Swedish format is 2026-01-31, so dates can be compared as strings.
      this.#format = new Intl.DateTimeFormat('sv-SE', {
        timeZone: zone,
        year: 'numeric',
        month: '2-digit',
        day: '2-digit',
      });
    } catch {
      throw invalidParameter('zone must be the name of a time zone, such as Europe/Berlin');
    }
    this.zone = this.#format.resolvedOptions().timeZone;
  }

  /** Formats a timestamp as `YYYY-MM-DD`. */
  formatDate(time: number): string {
    return this.#format.format(time);
  }

  startOfNextDay(time: number): number {
    const date = this.formatDate(time);
    const second = Math.floor(time / 1000);
    // Most days last 24 hours, and most searches start at midnight.
    const guess = (second + DAY_MS / 1000) * 1000;
    if (this.formatDate(guess - 1000) === date && this.formatDate(guess) !== date) return guess;

    // A binary search for midnight, in seconds after `time`.
    let low = 0;
    let high = LONGEST_DAY_S;
    while (high - low > 1) {
      const middle = Math.floor((low + high) / 2);
      if (this.formatDate((second + middle) * 1000) === date) low = middle;
      else high = middle;
    }
    return (second + high) * 1000;
  }

  /** Returns the start of the day that contains `time`, moved back by `daysBefore` days. */
  startOfDay(time: number, daysBefore = 0): number {
    const midnight = Date.parse(`${this.formatDate(time)}T00:00:00Z`) - daysBefore * DAY_MS;
    const targetDate = new Date(midnight).toISOString().slice(0, 10);

    // Start before that day in every time zone, and walk forward.
    let start = midnight - LONGEST_DAY_S * 1000;
    while (this.formatDate(start) < targetDate) start = this.startOfNextDay(start);
    return start;
  }

  /** The first and last days may be partial. Throws a RouteError if the period is too long. */
  listDays(since: number, until: number): Day[] {
    if (until - since > MAX_LISTED_MS) {
      throw invalidParameter(`since and until must be at most ${MAX_DAYS} days apart`);
    }
    const days: Day[] = [];
    for (let start = since; start < until;) {
      const end = Math.min(until, this.startOfNextDay(start));
      days.push({ key: this.formatDate(start), since: start, until: end });
      start = end;
    }
    return days;
  }
}

/** Returns the index of the day that contains `time`, or -1. */
export function findDayIndex(days: readonly Day[], time: number): number {
  // Days differ so little in length that this guess is close.
  const guess = Math.floor((time - (days[0]?.since ?? 0)) / DAY_MS);
  for (let index = Math.max(0, guess - 1); index <= guess + 2; index += 1) {
    const day = days[index];
    if (day !== undefined && time >= day.since && time < day.until) return index;
  }
  return -1;
}
