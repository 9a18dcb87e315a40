import '@aepkit/testkit/home-guard';

import { expect, it } from 'vitest';

import { findVariableInPs } from '../../../src/live/terminal/agent-terminal.js';

const REAL = ' TMUX=/tmp/tmux-501/default,42,0';
const FORGED = ' TMUX=/srv/shop/socket,1,1';

it('a variable comes from the environment, and never from the command line', () => {
  const command = `claude Set${FORGED} now`;
  expect(findVariableInPs('TMUX', `${command}\n`, `${command} A=1${REAL}\n`)).toBe(
    '/tmp/tmux-501/default,42,0',
  );
  expect(findVariableInPs('TMUX', `${command}\n`, `${command} A=1\n`)).toBeUndefined();
});

it('a variable does not count if the value of another looks like it, too', () => {
  expect(findVariableInPs('TMUX', 'claude\n', `claude NOTE=x${FORGED}${REAL}\n`)).toBeUndefined();
});
