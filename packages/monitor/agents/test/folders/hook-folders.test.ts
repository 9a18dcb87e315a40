import { join } from 'node:path';

import { dataFolder, stateFolder } from '@aepkit/config/internal/folders';
import { tempDir } from '@aepkit/testkit';
import { needs, stubHome } from '@aepkit/testkit/system';
import { expect, it } from 'vitest';

import { hookFolder, isInFolder, privateFolders, spoolFolder } from '../../src/folders/index.js';

it("hides the copies of agents' settings, the spool and the hook key, each once", async () => {
  await using home = await tempDir();
  stubHome(home.path);
  const hidden = privateFolders(home.file('data'));
  const secrets = [join(stateFolder(), 'hooks'), spoolFolder(), hookFolder(home.file('data'))];
  for (const path of secrets) {
    expect(hidden.filter((folder) => isInFolder(path ?? '', folder))).toHaveLength(1);
  }
});

it('hooks have the same folder on every platform, unless the data folder is another one', () => {
  needs('POSIX paths');
  for (const platform of ['linux', 'darwin'] as const) {
    const environment = { platform, env: { XDG_DATA_HOME: '/data' }, home: '/home/me' };
    expect(
      [undefined, '', dataFolder(environment), '/mine'].map((data) =>
        hookFolder(data, environment),
      ),
    ).toEqual([...Array<string>(3).fill('/home/me/.local/share/aepkit/hook'), '/mine/hook']);
  }
});

it.each([
  ['linux', {}, '/home/me/.local/state/aepkit/spool'],
  ['linux', { XDG_STATE_HOME: '/state' }, '/state/aepkit/spool'],
  ['linux', { XDG_STATE_HOME: '' }, '/home/me/.local/state/aepkit/spool'],
  ['linux', { AEP_SPOOL: '/lines' }, '/lines'],
  ['linux', { AEP_STATE: '/mine', AEP_SPOOL: '' }, '/home/me/.local/state/aepkit/spool'],
  ['linux', { AEP_SPOOL: 'off' }, undefined],
  ['darwin', {}, '/home/me/Library/Application Support/aepkit/spool'],
  ['win32', { LOCALAPPDATA: '/local' }, '/local/aepkit/spool'],
] as const)('the spool on %s with %j is %s', (platform, env, folder) => {
  needs('POSIX paths');
  expect(spoolFolder({ platform, env, home: '/home/me' })).toBe(folder);
});
