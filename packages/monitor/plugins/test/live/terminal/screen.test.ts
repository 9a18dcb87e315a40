import '@aepkit/testkit/home-guard';

import { loadAgent } from '@aepkit/agents';
import { expect, it } from 'vitest';

import { parseLines } from '../../../src/live/terminal/screen.js';

const { replies } = await loadAgent('claude-code');
const RULE = `§38;5;244m${'─'.repeat(20)}`;

// `§` stands for the start of an escape sequence. The lines are as tmux gives them.
it.each([
  ['nothing', '', '§39m❯\u00a0§7m §0m'],
  ['a grey suggestion', '', '§39m❯\u00a0§7mr§0m§38;5;246mun the tests'],
  ['a suggestion in kitty', '', '§m❯\u00a0§7mr§27;38:5:246mun the §38:2:9:9:9mtests'],
  ['a dim suggestion', '', '§39m❯\u00a0§2mrun the tests§0m'],
  ['a draft', 'half', '§39m❯\u00a0half§7m §0m'],
  ['a draft with the cursor at its start', 'half', '§39m❯\u00a0§7mh§0m§39malf'],
  ['one character under the cursor', 'h', '§39m❯\u00a0§7mh§0m'],
  ['a coloured command', '/clear', '§39m❯\u00a0§7m/§0m§38;2;2;90;7mclear'],
  ['a draft in the second line', 'half', '§39m❯\u00a0§7m §0m\n  half'],
  ['the shell mode', undefined, '!\u00a0§7m§39m §0m'],
  ['the list of agents', undefined, '§0m§38;5;246m❯§39m\u00a0§7md§0m§38;5;246mescribe a task'],
  ['a dialog', undefined, '§39m §38;5;153m❯§39m 1. Yes'],
])('the input of Claude Code with %s is %j', (_shows, state, input) => {
  const lines = parseLines([RULE, input, RULE, '$ '].join('\n').replaceAll('§', '\x1b['));
  expect(replies?.terminal?.read({ lines, cursorLine: 1 })).toBe(state);
  expect(replies?.terminal?.read({ lines, cursorLine: undefined })).toBe(state);
  // An agent that has crashed leaves its input on the screen, above the cursor of the shell.
  expect(replies?.terminal?.read({ lines, cursorLine: lines.length - 1 })).toBe(undefined);
});

it.for([
  ['claude-code', ['─── ↑ 8 more ───────', '  line 9', '  line 10', '─── ↓ 2 more ───────']],
  [
    'kimi-code',
    [' ╭── ↑ 8 more ──╮', ' │ > line 9     │', ' │   line 10    │', ' ╰──────────────╯'],
  ],
] as const)('an input of %s that has scrolled is still read', async ([agent, rows]) => {
  const input = (await loadAgent(agent)).replies?.terminal;
  const lines = parseLines(rows.join('\n'));
  for (const cursorLine of [2, undefined]) {
    expect(input?.read({ lines, cursorLine })).toMatch(/^ *line 9\s+line 10$/);
  }
});
