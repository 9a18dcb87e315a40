import { loadAgent } from '@aepkit/agents';
import { expect, it } from 'vitest';

import { parseLines } from '../../src/replies/screen.js';

const { replies } = await loadAgent('claude-code');
const RULE = `§38;5;244m${'─'.repeat(20)}`;

// `§` stands for the start of an escape sequence. The lines are as tmux gives them.
it.each([
  ['nothing', 'empty', '§39m❯\u00a0§7m §0m'],
  ['a grey suggestion', 'empty', '§39m❯\u00a0§7mr§0m§38;5;246mun the tests'],
  ['a dim suggestion', 'empty', '§39m❯\u00a0§2mrun the tests§0m'],
  ['a draft', 'filled', '§39m❯\u00a0half§7m §0m'],
  ['a draft with the cursor at its start', 'filled', '§39m❯\u00a0§7mh§0m§39malf'],
  ['one character under the cursor', 'filled', '§39m❯\u00a0§7mh§0m'],
  ['a coloured command', 'filled', '§39m❯\u00a0§7m/§0m§38;2;2;90;7mclear'],
  ['a draft in the second line', 'filled', '§39m❯\u00a0§7m §0m\n  half'],
  ['the shell mode', 'hidden', '!\u00a0§7m§39m §0m'],
  ['the list of agents', 'hidden', '§0m§38;5;246m❯§39m\u00a0§7md§0m§38;5;246mescribe a task'],
  ['a dialog', 'hidden', '§39m §38;5;153m❯§39m 1. Yes'],
])('the input of Claude Code with %s is %s', (_shows, state, input) => {
  const lines = parseLines([RULE, input, RULE, '$ '].join('\n').replaceAll('§', '\x1b['));
  expect(replies?.terminal?.read({ lines, cursorLine: 1 })).toBe(state);
  // An agent that has crashed leaves its input on the screen, above the cursor of the shell.
  expect(replies?.terminal?.read({ lines, cursorLine: lines.length - 1 })).toBe('hidden');
});
