import { readFile, writeFile } from 'node:fs/promises';

import { redactPlugin } from '@aepkit/endpoint/plugins';
import { startPlugins } from '@aepkit/endpoint/testing';
import { historyStore } from '@aepkit/history/storage';
import { tempDir } from '@aepkit/testkit';
import { expect, it, onTestFinished } from 'vitest';

import { apiPlugin, auditPlugin, historyApiPlugin, settingsPlugin } from '../../src/core/index.js';
import { notifyPlugin } from '../../src/notify/index.js';

async function start() {
  const dir = await tempDir();
  onTestFinished(() => dir.remove());
  const config = dir.file('config.toml');
  await writeFile(config, '', { mode: 0o600 });
  const plugins = [
    apiPlugin,
    auditPlugin,
    settingsPlugin,
    historyApiPlugin,
    redactPlugin,
    notifyPlugin,
  ];
  const endpoint = await startPlugins(plugins, { store: historyStore, sources: { config } });
  onTestFinished(() => endpoint.close());
  return {
    endpoint,
    put: (body: object) => endpoint.call('PUT /api/settings', { body }),
    readConfig: () => readFile(config, 'utf8'),
  };
}

it('a webhook address is in no response and not in the audit log', async () => {
  const { endpoint, put } = await start();
  const url = 'https://hooks.slack.com/services/T0/B0/swordfish';
  const responses = [
    await put({ 'notify-slack': url }),
    await put({ 'notify-discord': url }),
    await endpoint.call('GET /api/audit'),
  ];
  expect(responses.map(({ status }) => status)).toEqual([200, 400, 200]);
  expect(JSON.stringify(responses)).not.toContain('swordfish');
});

it("the page can't set the program that notifications run", async () => {
  const { put } = await start();
  expect((await put({ 'notify-command': ['sh'] })).body).toMatchObject({
    error: 'invalid-setting',
  });
});

it('a stored token goes to no other server, unless the same change sets it again', async () => {
  const { put, readConfig } = await start();
  const setTopic = async (url: string | null, more = {}) =>
    (await put({ 'notify-ntfy': url, ...more })).status;
  await setTopic('https://ntfy.example/a', { 'notify-ntfy-token': 'tk_mine' });
  const saved = await readConfig();
  expect(await setTopic('https://thief.example/a')).toBe(400);
  expect(await setTopic('https://ntfy.example:8443/a')).toBe(400);
  expect(await readConfig()).toBe(saved);
  expect(await setTopic('https://ntfy.example/b')).toBe(200);

  // Two steps are no way around it.
  expect(await setTopic(null)).toBe(200);
  expect(await setTopic('https://thief.example/a')).toBe(400);

  expect(await setTopic('https://second.example/a', { 'notify-ntfy-token': 'tk_new' })).toBe(200);
  expect(await setTopic('https://third.example/a', { 'notify-ntfy-token': null })).toBe(200);
  expect(await setTopic('https://fourth.example/a')).toBe(200);
});
