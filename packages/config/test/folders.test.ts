import { needs } from '@aepkit/testkit/system';
import { expect, it } from 'vitest';

import { dataFolder, settingsFile, stateFolder } from '../src/folders.js';

needs('POSIX paths');

const home = '/home/me';

const DEFAULTS = ['/home/me/.local/share/aepkit', '/home/me/.local/state/aepkit'];

it.each([
  ['linux', {}, DEFAULTS],
  [
    'linux',
    { XDG_DATA_HOME: '/data', XDG_STATE_HOME: '/state' },
    ['/data/aepkit', '/state/aepkit'],
  ],
  ['linux', { XDG_DATA_HOME: 'relative', XDG_STATE_HOME: '' }, DEFAULTS],
  ['linux', { AEP_STATE: '/mine' }, [DEFAULTS[0], '/mine']],
  ['linux', { AEP_STATE: '' }, DEFAULTS],
  ['darwin', {}, ['/home/me/Library/Application Support/aepkit', DEFAULTS[1]]],
  ['win32', { LOCALAPPDATA: '/local' }, ['/local/aepkit', DEFAULTS[1]]],
] as const)('a user on %s with %j has the folders %j', (platform, env, folders) => {
  expect([dataFolder({ platform, env, home }), stateFolder({ env, home })]).toEqual(folders);
});

it.each([
  ['linux', {}, '/home/me/.config/aepkit/config.toml'],
  ['linux', { XDG_CONFIG_HOME: '/mine' }, '/mine/aepkit/config.toml'],
  ['darwin', {}, '/home/me/Library/Application Support/aepkit/config.toml'],
  ['win32', { APPDATA: '/roaming' }, '/roaming/aepkit/config.toml'],
] as const)('the settings file on %s with %j is %s', (platform, env, file) => {
  expect(settingsFile({ platform, env, home })).toBe(file);
});
