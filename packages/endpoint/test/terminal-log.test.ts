import { expect, it } from 'vitest';

import { formatForTerminal } from '../src/terminal-log.js';

const time = new Date(2026, 0, 5, 9, 30).getTime();

it.each([
  [{ level: 30, msg: 'loaded' }, 'info: loaded'],
  [{ level: 40, msg: 'slow', plugin: 'a', ids: [1] }, 'warning: slow (plugin=a, ids=[1])'],
  [
    { level: 50, msg: 'failed', err: { message: 'no space', stack: '' } },
    'error: failed: no space',
  ],
  [{ level: 50, msg: 'failed', err: 'thrown text' }, 'error: failed: thrown text'],
  [{ level: 40, msg: 'a\u001b[2J\nb', peer: 'c\u009bd' }, 'warning: a [2J b (peer=c d)'],
])('a terminal gets %j as one harmless line', (record, expected) => {
  expect(formatForTerminal(JSON.stringify({ time, ...record }))).toBe(`09:30:00 ${expected}\n`);
});

it('a terminal gets the stack of an error on request', () => {
  const json = JSON.stringify({ time, level: 50, err: { message: 'no', stack: 'no\nat save' } });
  expect(formatForTerminal(json, { withStack: true })).toContain('at save');
});
