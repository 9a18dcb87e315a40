import '@aepkit/testkit/home-guard';

import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { homedir, tmpdir } from 'node:os';
import { join } from 'node:path';

import { afterAll, beforeAll, expect, it } from 'vitest';

import { list, loadSettings, string } from '../src/index.js';
import { dataSettings, endpointSettings } from '../src/settings.js';
import { loadSomeSettings } from '../src/settings-file.js';
import { collectorSettings } from './settings.js';

let folder: string;
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'aepkit-config-'));
});
afterAll(() => rm(folder, { recursive: true }));

const write = async (name: string, text: string): Promise<string> => {
  await writeFile(join(folder, name), text);
  return join(folder, name);
};

it('a flag beats the environment, and the environment beats the file', async () => {
  const config = await write('order.toml', 'port = 1\nhost = "localhost"\nshutdown-ms = 7\n');
  const { values } = loadSettings(collectorSettings, {
    env: { AEP_CONFIG: config, AEP_HOST: '127.0.0.2' },
    flags: { port: '3' },
  });
  expect([values.port, values.host, values['shutdown-ms']]).toEqual([3, '127.0.0.2', 7]);
});

it('the file of the user counts if no other is named, and may be missing', async () => {
  const userConfig = await write('user.toml', 'port = 1\n');
  const other = await write('other.toml', 'host = "localhost"\n');
  expect(loadSettings(collectorSettings, { userConfig }).values.port).toBe(1);
  expect(
    loadSettings(collectorSettings, { userConfig, env: { AEP_CONFIG: other } }).values.port,
  ).toBe(8787);
  expect(
    loadSettings(collectorSettings, { userConfig: join(folder, 'missing.toml') }).values.port,
  ).toBe(8787);
});

it('a file that is named and cannot be read is an error, and so is a folder in place of the file of the user', () => {
  for (const sources of [{ config: join(folder, 'missing.toml') }, { userConfig: folder }]) {
    expect(() => loadSettings(collectorSettings, sources)).toThrow(
      expect.objectContaining({ name: 'ConfigError', code: 'unreadable-file' }),
    );
  }
});

it.each([
  [
    '# mine\nport = 1\ncapture = "all"\n',
    'capture in FILE:3 must be one of default, none, metadata, redacted, full',
  ],
  [
    'capture-category = []\ncapture = "all"\n',
    'capture in FILE:2 must be one of default, none, metadata, redacted, full',
  ],
  ['# mine\n\n"prot" = 1\n', 'unknown setting prot in FILE:3; did you mean port?'],
  ['# mine\nport = = 1\n', expect.stringMatching(/^FILE:2:\d+ is not valid TOML: /)],
])('the error names the line that is wrong in %j', async (text, message) => {
  const config = await write('FILE', text);
  let found = '';
  try {
    loadSettings(collectorSettings, { config });
  } catch (error) {
    found = (error as Error).message.replace(config, 'FILE');
  }
  expect(found).toEqual(message);
});

it('loadSomeSettings checks the settings that it is given, and ignores all others', async () => {
  const config = await write('some.toml', 'port = 1\nhost = 2\nline-port = 3\n');
  const { port, host } = collectorSettings;
  expect(loadSomeSettings({ port }, { config }).values).toEqual({ port: 1 });
  expect(() => loadSomeSettings({ host }, { config })).toThrow(/host in .* must be/);
});

it('rejects an empty AEP_CONFIG, since the missing file may hold the token', () => {
  const load = () => loadSettings(collectorSettings, { env: { AEP_CONFIG: '' } });
  expect(load).toThrow('AEP_CONFIG is empty');
});

it.skipIf(process.platform === 'win32')('a device is refused, except for /dev/null', () => {
  expect(() => loadSettings(collectorSettings, { config: '/dev/zero' })).toThrow(
    'a pipe or device',
  );
  expect(loadSettings(collectorSettings, { config: '/dev/null' }).values.port).toBe(8787);
});

it('~ is expanded in the settings that name a path, wherever they come from', async () => {
  const settings = {
    file: string({ help: '', path: true }),
    folders: list({ help: '', path: true }),
    command: list({ help: '', path: 'first' }),
    pattern: string({ help: '' }),
  };
  const config = await write('tilde.toml', 'command = ["~/a", "~/b"]\npattern = "~/a"\n');
  const sources = { config, flags: { file: '~/a' }, env: { AEP_FOLDERS: 'b,~/a' } };
  const path = join(homedir(), 'a');
  expect(loadSettings(settings, sources).values).toEqual({
    file: path,
    folders: ['b', path],
    command: [path, '~/b'],
    pattern: '~/a',
  });
  expect(() => loadSettings(settings, { env: { AEP_CONFIG: '~/a' } })).toThrow(path);
});

it('a path may contain $ and %, but not start with a variable', () => {
  const load = (data: string) => loadSettings(collectorSettings, { flags: { data } }).values.data;
  for (const data of ['$HOME/aep', '${HOME}/aep', '%APPDATA%\\aep']) {
    expect(() => load(data)).toThrow('--data must be a path without variables');
  }
  expect(load('./$HOME/50%')).toBe('./$HOME/50%');
});

it.each(['AEP_DATA', 'AEP_TOKEN_FILE', 'AEP_CONFIG'])(
  'an empty %s is refused by a command that reads only some settings, unless a flag decides',
  (name) => {
    const settings = { ...dataSettings, 'token-file': endpointSettings['token-file'] };
    const env = { [name]: '' };
    expect(() => loadSomeSettings(settings, { env })).toThrow(`${name} is empty`);
    const flags = { data: 'd', 'token-file': 't' };
    expect(loadSomeSettings(settings, { env, flags, config: '/dev/null' }).values.data).toBe('d');
  },
);
