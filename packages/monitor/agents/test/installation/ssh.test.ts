import '@aepkit/testkit/home-guard';

import { expect, it } from 'vitest';

import { tunnelCommand } from '../../src/installation/index.js';

const PAGE = 'http://127.0.0.1:8787/';
const overPort = (port: number) => ({ SSH_CONNECTION: `192.0.2.1 50000 192.0.2.7 ${port}` });

it('a tunnel leads to the address and port of this SSH session', () => {
  expect(tunnelCommand(PAGE, overPort(22))).toMatch(/^ssh -L 8787:127.0.0.1:8787 [^-].*@192.0.2.7/);
  expect(tunnelCommand(PAGE, overPort(2222))).toContain(' -p 2222 ');
});

it('there is no tunnel outside SSH, or to a public address', () => {
  expect(tunnelCommand(PAGE, {})).toBeUndefined();
  expect(tunnelCommand('https://aep.example:8443/', overPort(22))).toBeUndefined();
});
