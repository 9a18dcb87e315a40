import '@aepkit/testkit/home-guard';

import { expect, it } from 'vitest';

import { selectManager } from '../../../src/installation/service/service.js';

it.each(['linux', 'darwin', 'win32'] as const)(
  'the service of %s starts at login and after a crash, whatever characters its paths have',
  async (platform) => {
    const manager = selectManager({
      platform,
      home: '/home/me',
      env: { USERDOMAIN: 'PC', USERNAME: 'me' },
    });
    const main = "/opt/it's 100% <a> & $b/aep.js";
    const text = manager.describe({ node: '/my node', main, env: { AEP_DATA: '/50% $x' } });
    expect(text).toContain(manager.quote(main));
    const commands = [...manager.enable, ...manager.disable].map((command) =>
      command.join(' ').replace(/gui\/\d+/, 'gui/UID'),
    );
    await expect([manager.file, ...commands, '', text].join('\n')).toMatchFileSnapshot(
      `services/${platform}.txt`,
    );
  },
);

it('no quotation mark in a path ends a string of PowerShell', () => {
  expect(selectManager({ platform: 'win32', home: '/home/me', env: {} }).quote('‘’‚‛')).toBe(
    "'‘‘’’‚‚‛‛'",
  );
});
