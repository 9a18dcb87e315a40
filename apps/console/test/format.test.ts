import { expect, it } from 'vitest';

import { formatDuration, formatWhen, nameTool, visible, withQuery } from '../src/ui/format.js';

it('visible shows characters that could hide what a command does', () => {
  expect(visible('a\u202eb\u0007\r\nc\td')).toBe('a\\u202eb\\u0007\\u000d\nc\td');
  expect(visible(`e${'\u0301'.repeat(5)}`)).toBe(`e${'\u0301'.repeat(4)}\\u0301`);
  expect(visible('\u061c\u{e0041}')).toBe('\\u061c\\ue0041');
});

it('formatWhen gives the time today, and otherwise the day', () => {
  const now = new Date(2026, 10, 12, 0, 30).getTime();
  const times = [
    new Date(2026, 10, 12, 0, 5),
    new Date(2026, 10, 11, 23, 59),
    new Date(2026, 10, 3),
    new Date(2025, 11, 17),
  ];
  expect(times.map((at) => formatWhen(at.getTime(), now))).toEqual([
    '00:05',
    'Yesterday',
    'Nov 3',
    'Dec 17, 2025',
  ]);
});

it.for([
  [-5000, '0s'],
  [59_600, '1m'],
  [250_000, '4m 10s'],
  [7_205_000, '2h'],
  [273_600_000, '3d 4h'],
] as const)('formatDuration writes %i ms as %s', ([ms, text]) => {
  expect(formatDuration(ms)).toBe(text);
});

it('nameTool spells out the tool of an MCP server', () => {
  expect(['mcp__aepkit__search_history', 'Bash'].map(nameTool)).toEqual([
    'aepkit: search history',
    'Bash',
  ]);
});

it('withQuery repeats a list, and removes empty values', () => {
  expect(withQuery('sessions?q=a&days=7', { project: ['x', 'y'], days: null, q: '' })).toBe(
    'sessions?project=x&project=y',
  );
});
