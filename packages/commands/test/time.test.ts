import { afterEach, beforeEach, expect, it, vi } from 'vitest';

import { formatTime, parseTime } from '../src/time.js';

const NOW = Date.parse('2026-03-30T00:30:00+02:00');

beforeEach(() => {
  vi.stubEnv('TZ', 'Europe/Berlin');
  vi.spyOn(Date, 'now').mockReturnValue(NOW);
});
afterEach(() => {
  vi.unstubAllEnvs();
  vi.restoreAllMocks();
});

it.each([
  ['08:00', '2026-03-30T06:00:00Z'],
  ['08:00:05', '2026-03-30T06:00:05Z'],
  ['2026-01-31 08:00', '2026-01-31T07:00:00Z'],
  ['2026-01-31T08:00:05.25', '2026-01-31T07:00:05.250Z'],
  ['2026-01-31T08:00Z', '2026-01-31T08:00:00Z'],
  ['2016-12-31T23:59:60Z', '2016-12-31T23:59:59Z'],
  ['Yesterday', '2026-03-28T23:00:00Z'],
  ['yesterday 08:00', '2026-03-29T06:00:00Z'],
  ['Jan 5', '2026-01-04T23:00:00Z'],
  ['Jan 5, 13:02', '2026-01-05T12:02:00Z'],
  ['Dec 17, 2025, 13:02', '2025-12-17T12:02:00Z'],
])('in Berlin, %s means %s', (text, expected) => {
  expect(parseTime(text)).toBe(Date.parse(expected));
});

it.each([
  '24:00',
  '08:60',
  '08:00:60',
  '08:00+25:00',
  '2026-02-29 08:00',
  '2026-03-29 02:30',
  'Apr 31',
  'Foo 1',
])('in Berlin, there is no such time as %s', (text) => {
  expect(parseTime(text)).toBeUndefined();
});

it('a day without a midnight starts with its first hour', () => {
  vi.stubEnv('TZ', 'America/Santiago');
  expect(parseTime('2024-09-08')).toBe(Date.parse('2024-09-08T01:00:00-03:00'));
});

it('a time has an offset only when it comes round again', () => {
  expect([0, 1, 2].map((hour) => formatTime(Date.UTC(2025, 9, 26, hour, 30)))).toEqual([
    '2025-10-26 02:30:00',
    '2025-10-26 02:30:00+01:00',
    '2025-10-26 03:30:00',
  ]);
});

it.each([
  ['Europe/Berlin', '2026-03-29'],
  ['America/St_Johns', '2025-11-02'],
  ['Australia/Lord_Howe', '2025-04-05'],
])('each printed time reads back as the clocks of %s change on %s', (zone, day) => {
  vi.stubEnv('TZ', zone);
  const times = Array.from({ length: 96 }, (_, index) => Date.parse(day) + index * 901_000);
  expect(times.map((time) => parseTime(formatTime(time, NOW)))).toEqual(times);
});
