import { mkdir, writeFile } from 'node:fs/promises';
import { homedir } from 'node:os';
import { dirname, join } from 'node:path';

import type { SettingSources } from '@aepkit/config';
import { settingsFile } from '@aepkit/config/internal/folders';
import { tempDir } from '@aepkit/testkit';
import { afterAll, expect, it, vi } from 'vitest';

import { loadPlugins } from '../src/load-plugins.js';

const dir = await tempDir();
afterAll(dir.remove);

async function write(path: string, text: string): Promise<string> {
  await mkdir(dirname(path), { recursive: true });
  await writeFile(path, text);
  return path;
}

const source = (name: string): string => `export default { name: '${name}', setup() {} };`;

async function writePackage(folder: string, name: string, manifest: object): Promise<void> {
  await write(join(folder, 'package.json'), JSON.stringify({ name, type: 'module', ...manifest }));
  await write(join(folder, 'lib/main.js'), source(name));
}

async function loadNames(sources: SettingSources): Promise<string[]> {
  return (await loadPlugins(sources)).map(({ name }) => name);
}

it('paths in a settings file start from that file, and name a module or a package', async () => {
  await write(dir.file('one.mjs'), source('one'));
  await writePackage(dir.file('two'), 'two', { exports: { import: './lib/main.js' } });
  await writePackage(dir.file('three'), 'three', { main: 'lib/main.js' });
  const config = await write(dir.file('aep.toml'), 'plugins = ["./one.mjs", "./two", "./three"]');
  expect(await loadNames({ config })).toEqual(['one', 'two', 'three']);
});

it("a binding's plugin entry wins over its root, by path and by name", async () => {
  const folder = join(dirname(settingsFile()), 'node_modules/pigeon');
  await writePackage(folder, 'pigeon', {
    exports: { '.': './lib/main.js', './plugin': './lib/plugin.js' },
  });
  await write(join(folder, 'lib/plugin.js'), source('pigeon-plugin'));
  for (const AEP_PLUGINS of [folder, 'pigeon', 'pigeon/plugin']) {
    expect(await loadNames({ env: { AEP_PLUGINS } })).toEqual(['pigeon-plugin']);
  }
});

it('a name is found in the settings folder of the user, but not in the folders above', async () => {
  const manifest = { exports: './lib/main.js' };
  await writePackage(join(dirname(settingsFile()), 'node_modules/near'), 'near', manifest);
  await writePackage(join(homedir(), 'node_modules/far'), 'far', manifest);
  expect(await loadNames({ env: { AEP_PLUGINS: 'near' } })).toEqual(['near']);
  await expect(loadNames({ env: { AEP_PLUGINS: 'far' } })).rejects.toThrow(/no such package/);
});

it('XDG_CONFIG_HOME does not choose the code for a name in a settings file', async () => {
  const manifest = { exports: './lib/main.js' };
  await writePackage(dir.file('user/node_modules/audit'), 'of-the-user', manifest);
  await writePackage(dir.file('project/aepkit/node_modules/audit'), 'of-the-agent', manifest);
  const config = await write(dir.file('user/config.toml'), 'plugins = ["audit"]');
  vi.stubEnv('XDG_CONFIG_HOME', dir.file('project'));
  expect(await loadNames({ config })).toEqual(['of-the-user']);
});

it('a variable cannot name a path in the working folder', async () => {
  await expect(loadNames({ env: { AEP_PLUGINS: './plugin.js' } })).rejects.toThrow(
    /must be absolute/,
  );
});

it.each(['data:text/javascript;0', 'node:fs', 'a/../b', '#internal'])(
  '%s is neither a name nor a path',
  async (item) => {
    await expect(loadNames({ flags: { plugins: item } })).rejects.toThrow(
      /expected a package name/,
    );
  },
);

it.each([
  ['is missing', undefined],
  ['has a syntax error', 'export default {'],
  ['throws when it is imported', 'throw new Error("first\\nsecond");'],
  ['has no default export', 'export const plugin = {};'],
  ['lacks a dependency', 'import "not-installed";'],
])('a plugin that %s is rejected in one line', async (fault, text) => {
  const path = dir.file(`${fault.replaceAll(' ', '-')}.mjs`);
  if (text !== undefined) await write(path, text);
  await expect(loadNames({ flags: { plugins: path } })).rejects.toMatchObject({
    code: 'plugin-unusable',
    message: expect.stringMatching(/^cannot load the plugin .*\.mjs: .+$/),
  });
});
