import { expect, it } from 'vitest';

import { Calendar } from '../../../src/core/history/days.js';

const SUNDAY = Date.parse('2026-03-29T00:00:00+01:00');
const MONDAY = Date.parse('2026-03-30T00:00:00+02:00');
const HOUR = 3_600_000;

it('the calendar knows days that begin at one o’clock, are repeated in part, or do not exist', () => {
  const days = (zone: string, from: string, days: number): string[] => {
    const calendar = new Calendar(zone);
    const since = Date.parse(from);
    return calendar
      .listDays(since, since + days * 24 * HOUR)
      .map(({ key, since: start, until }) => `${key} ${(until - start) / HOUR}`);
  };
  expect(days('Africa/Cairo', '2026-04-22T22:00:00Z', 3)).toEqual([
    '2026-04-23 24',
    '2026-04-24 23',
    '2026-04-25 24',
    '2026-04-26 1',
  ]);
  expect(days('America/Havana', '2026-10-31T04:00:00Z', 3)).toEqual([
    '2026-10-31 24',
    '2026-11-01 25',
    '2026-11-02 23',
  ]);
  expect(days('Pacific/Apia', '2011-12-29T10:00:00Z', 2)).toEqual([
    '2011-12-29 24',
    '2011-12-31 24',
  ]);
  expect(new Calendar('Europe/Berlin').startOfDay(MONDAY + HOUR, 1)).toBe(SUNDAY);
  expect(new Calendar('Europe/Berlin').startOfDay(MONDAY - 1)).toBe(SUNDAY);
});
