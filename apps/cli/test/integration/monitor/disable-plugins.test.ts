import { createRequire } from 'node:module';

import { loadConfiguration } from '@aepkit/endpoint/internal';
import { MONITOR, type MonitorSettings, startMonitor } from '@aepkit/monitor-plugins/monitor';
import { buildWire, tempDir } from '@aepkit/testkit';
import { expect, it, onTestFinished } from 'vitest';

import { asOwner, ndjson, post, readReplay } from '../../monitor/support.js';

const { optional } = MONITOR;

async function start(settings: MonitorSettings) {
  const dir = await tempDir();
  onTestFinished(dir.remove);
  const monitor = await startMonitor({ port: 0, data: dir.path, spool: 'off', ...settings });
  onTestFinished(() => monitor.close());
  const headers = await asOwner(monitor);
  const statusOf = async (path: string) => (await fetch(monitor.url + path, { headers })).status;
  return { ...monitor, headers, statusOf };
}

it.each(optional)('%s can be disabled', async (name) => {
  const disabled = name === 'notify' ? [name, 'web-push'] : [name];
  const sources = { options: { 'disable-plugins': disabled } };
  const { plugins } = await loadConfiguration({ ...MONITOR, sources });
  expect(plugins).toHaveLength(MONITOR.plugins.length - disabled.length);
  expect(plugins.map((plugin) => plugin.name)).not.toContain(name);
});

it('without any optional plugin, a monitor still stores and serves Events', async () => {
  const { url, headers, statusOf } = await start({ 'disable-plugins': optional });
  const event = buildWire();
  await post(url, ndjson([event]), headers);

  expect((await readReplay(url, { from: 'all' }, headers)).data).toEqual([event.json]);
  expect(await statusOf('/api/sessions')).toBe(200);
  expect(await statusOf('/api/uplink')).toBe(404);
});

it('the setting plugins accepts every optional plugin that has a package', async () => {
  const { resolve } = createRequire(import.meta.url);
  const partsOfEndpoint = ['identity', 'subscriptions', 'upstream'];
  const plugins = optional
    .filter((name) => !partsOfEndpoint.includes(name))
    .map((name) =>
      resolve(
        name === 'weida' ? '@aepkit/binding-weida/plugin' : `@aepkit/monitor-plugins/${name}`,
      ),
    );
  const { statusOf } = await start({ 'disable-plugins': optional, plugins });
  expect(await statusOf('/api/uplink')).toBe(200);
});

it.each(['redact', 'audit', 'browser-keys', 'hooks'])('%s cannot be disabled', async (name) => {
  await expect(start({ 'disable-plugins': [name] })).rejects.toThrow(
    "a monitor can't run without it",
  );
});

it('a monitor that requires identities does not start with identity disabled', async () => {
  await expect(
    start({ 'disable-plugins': ['identity'], 'identity-required': ['deploy-bot'] }),
  ).rejects.toThrow('--identity-required must be unset');
});
