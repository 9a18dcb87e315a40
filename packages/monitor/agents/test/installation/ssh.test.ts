import '@aepkit/testkit/home-guard';

import os from 'node:os';

import { replaceBuiltins } from '@aepkit/testkit/system';
import { expect, it } from 'vitest';

import { tunnelCommand } from '../../src/installation/index.js';

const PAGE = 'http://127.0.0.1:8787/';
const overPort = (port: number) => ({ SSH_CONNECTION: `192.0.2.1 50000 192.0.2.7 ${port}` });

it('a tunnel leads to the address and port of this SSH session', () => {
  replaceBuiltins(os, { userInfo: () => ({ username: 'ada' }) });
  expect(tunnelCommand(PAGE, overPort(22))).toBe('ssh -L 8787:127.0.0.1:8787 ada@192.0.2.7');
  expect(tunnelCommand(PAGE, overPort(2222))).toContain(' -p 2222 ');
});

it('a tunnel names no user if the account has no name, as in many containers', () => {
  replaceBuiltins(os, {
    userInfo() {
      throw new Error('uv_os_get_passwd returned ENOENT');
    },
  });
  expect(tunnelCommand(PAGE, overPort(22))).toBe('ssh -L 8787:127.0.0.1:8787 192.0.2.7');
});

it('there is no tunnel outside SSH, or to a public address', () => {
  expect(tunnelCommand(PAGE, {})).toBeUndefined();
  expect(tunnelCommand('https://aep.example:8443/', overPort(22))).toBeUndefined();
});
