import { expect, it } from 'vitest';

import { findSocketInPs } from '../../src/terminal/agent-terminal.js';

const REAL = ' TMUX=/tmp/tmux-501/default,42,0';
const FORGED = ' TMUX=/srv/shop/socket,1,1';

it('the socket of tmux comes from the environment, and never from the command line', () => {
  const command = `claude Set${FORGED} now`;
  expect(findSocketInPs(`${command}\n`, `${command} A=1${REAL}\n`)).toBe('/tmp/tmux-501/default');
  expect(findSocketInPs(`${command}\n`, `${command} A=1\n`)).toBeUndefined();
});

it('no socket counts if the value of another variable looks like TMUX, too', () => {
  expect(findSocketInPs('claude\n', `claude NOTE=x${FORGED}${REAL}\n`)).toBeUndefined();
});
