import { writeFile } from 'node:fs/promises';

import { boolean, type SettingSources } from '@aepkit/config';
import { memoryLog } from '@aepkit/hub';
import { definePlugin, defineService, type Host, optional, type Plugin } from '@aepkit/plugin';
import { SETTINGS } from '@aepkit/plugin/internal';
import { ReplayBuffer } from '@aepkit/replay-buffer';
import { tempDir } from '@aepkit/testkit';
import { expect, it, onTestFinished } from 'vitest';

import { startEndpoint } from '../src/index.js';

const BELL = defineService<string>('bell');

/** Starts an endpoint in which `phone` needs `bell`, and `guard` can do without it. */
async function start(disabled: readonly string[], sources: SettingSources = {}) {
  const started: string[] = [];
  const hosts: Host[] = [];
  const plugin = (name: string, parts: Partial<Plugin>): Plugin => ({
    ...parts,
    name,
    setup(host) {
      started.push(name);
      hosts.push(host);
      if (name === 'bell') host.provide(BELL, 'ding');
      return undefined;
    },
  });
  const loud = boolean({ default: false, live: true, editable: true, help: 'Rings louder.' });
  const endpoint = await startEndpoint({
    role: 'relay',
    store: { open: () => ({ id: 'r', events: memoryLog(new ReplayBuffer({ perSession: 1 })) }) },
    plugins: [
      plugin('bell', { provides: [BELL], settings: { loud } }),
      plugin('phone', { needs: { bell: BELL } }),
      plugin('guard', { needs: { bell: optional(BELL) } }),
    ],
    optional: ['bell', 'phone'],
    sources: { ...sources, options: { port: 0, 'disable-plugins': disabled, ...sources.options } },
  });
  onTestFinished(() => endpoint.close());
  return { endpoint, started, host: hosts[0]! };
}

it('disable-plugins turns off the plugins that it names, and no others', async () => {
  expect((await start(['phone'])).started).toEqual(['bell', 'guard']);
  expect((await start(['bell', 'phone'])).started).toEqual(['guard']);
});

it.each([
  ['bel', 'no such plugin is built in. You can disable bell, phone'],
  ['guard', "a relay can't run without it. You can disable bell, phone"],
  ['bell', 'the plugin phone needs it. Disable phone, too'],
])('disable-plugins refuses %s: %s', async (name, reason) => {
  await expect(start([name])).rejects.toMatchObject({
    code: 'plugin-unusable',
    message: `disable-plugins cannot turn off ${name}: ${reason}`,
  });
});

it.each<[name: string, sources: SettingSources]>([
  ['--loud', { flags: { loud: true } }],
  ['AEP_LOUD', { env: { AEP_LOUD: 'true' } }],
])('%s stops the start if its plugin is disabled', async (name, sources) => {
  await expect(start(['bell', 'phone'], sources)).rejects.toThrow(
    `${name} must be unset, because disable-plugins turns off bell`,
  );
});

it('the settings file may give a disabled plugin its defaults, and nothing else', async () => {
  await using dir = await tempDir();
  const config = dir.file('config.toml');
  await writeFile(config, 'loud = false');
  // Another program that shares the file knows this setting, which must not excuse it here.
  const foreign = { loud: boolean({ default: false, help: 'Rings louder.' }) };
  const { endpoint } = await start(['bell', 'phone'], { config, foreign });

  await writeFile(config, 'loud = true');
  await expect(endpoint.reload()).rejects.toThrow('disable-plugins turns off bell');
});

it('the page can change neither disable-plugins nor the settings of a disabled plugin', async () => {
  const { endpoint } = await start(['bell', 'phone']);
  for (const changes of [{ 'disable-plugins': [] }, { loud: true }]) {
    await expect(endpoint.service(SETTINGS)?.change(changes)).rejects.toThrow(
      'cannot be changed here',
    );
  }
});

it("a user's plugin can take over the name and settings of a disabled one", async () => {
  const bell = definePlugin({
    name: 'bell',
    settings: { loud: boolean({ default: false, help: 'Rings louder.' }) },
    setup: (_host, { loud }) => ({ describe: () => `loud: ${loud}` }),
  });
  const { endpoint } = await start(['bell', 'phone'], { options: { plugins: [bell], loud: true } });
  expect(endpoint.describe()).toEqual(['loud: true']);
});
