import { describe, expect, it, vi } from 'vitest';

import { CliError, pastTime, secondsParser, toFilter } from '../src/command.js';

describe('toFilter', () => {
  it('toFilter returns no filter without flags', () => {
    expect(toFilter({})).toBeUndefined();
  });

  it.each([
    { type: ['tool.failed,run.failed'] },
    { agent: ['codex,pi'] },
    { filter: '{"severity":"warn"}' },
  ])('toFilter refuses %j, which no Event can match', (flags) => {
    expect(() => toFilter(flags)).toThrow(CliError);
  });

  it('toFilter drops no member of --filter that occurs twice', () => {
    expect(() => toFilter({ filter: '{"run":"a","run":"b"}', type: ['run.*'] })).toThrow('twice');
  });

  it('toFilter combines flags with AND', () => {
    expect(
      JSON.parse(
        toFilter({ type: ['tool.*', 'run.failed'], session: ['s1'], severity: 'warning' }) ?? '',
      ),
    ).toEqual({
      type: ['tool.*', 'run.failed'],
      session: 's1',
      severity: { gte: 'warning' },
    });
  });

  it('toFilter returns --filter unchanged, with all digits', () => {
    const text = '{"acmeorder": 9007199254740993}';
    expect(toFilter({ filter: text })).toBe(text);
  });

  it('toFilter adds flags to --filter, and rejects two conditions for one attribute', () => {
    expect(JSON.parse(toFilter({ filter: '{"agent":"a"}', type: ['run.*'] }) ?? '')).toEqual({
      agent: 'a',
      type: 'run.*',
    });
    expect(() => toFilter({ filter: '{"type":"a"}', type: ['run.*'] })).toThrow(CliError);
    expect(() => toFilter({ filter: '[]', type: ['run.*'] })).toThrow(CliError);
    expect(() => toFilter({ filter: '{', type: ['run.*'] })).toThrow(CliError);
  });

  it('toFilter rejects a lone --filter that is not a JSON object', () => {
    expect(() => toFilter({ filter: 'tool.*' })).toThrow(CliError);
  });
});

describe('pastTime', () => {
  it('pastTime parses times, dates and durations before now', () => {
    const now = 1e12;
    using _clock = vi.spyOn(Date, 'now').mockReturnValue(now);
    expect(pastTime('2026-01-31T08:00:00+01:00')).toBe(Date.UTC(2026, 0, 31, 7));
    expect(pastTime('2026-01-31')).toBe(new Date(2026, 0, 31).getTime());
    expect(['90s', '30m', '2h', '7d', '1w'].map((text) => now - pastTime(text))).toEqual([
      90_000, 1_800_000, 7_200_000, 604_800_000, 604_800_000,
    ]);
    const today = new Date(now);
    expect(['today', 'yesterday'].map(pastTime)).toEqual(
      [0, 1].map((days) =>
        new Date(today.getFullYear(), today.getMonth(), today.getDate() - days).getTime(),
      ),
    );
    expect(pastTime('1960-01-01T00:00:00Z')).toBe(0);
  });

  it.each([
    '',
    'recently',
    '5',
    '5x',
    '2026-13-01',
    '2026-02-31',
    '2026-1-1',
    '2026-01-31T08',
    '-5m',
  ])('pastTime rejects %j', (text) => {
    expect(() => pastTime(text)).toThrow('Use a time such as');
  });
});

describe('secondsParser', () => {
  it('a timeout is a number of seconds, or has a unit', () => {
    expect(['1', '90', '90s', '2m', '1h'].map(secondsParser(3600))).toEqual([1, 90, 90, 120, 3600]);
  });

  it.each(['', '0', '0s', '-5', '1.5', '500ms', '61m', 's'])(
    '%j is not a valid timeout',
    (text) => {
      expect(() => secondsParser(3600)(text)).toThrow('from 1 to 3600 seconds');
    },
  );
});
