import { readFile } from 'node:fs/promises';

import { LISTEN_TYPE } from '@aepkit/agents/hook-client/protocol';
import { fetchAsHook } from '@aepkit/agents/hook-client/testing';
import { createClient } from '@aepkit/model/api/client';
import { pageAddress } from '@aepkit/monitor-plugins/core';
import { type MonitorSettings, startMonitor } from '@aepkit/monitor-plugins/monitor';
import { tempDir } from '@aepkit/testkit';
import { createBrowser } from '@aepkit/testkit/browser-keys';
import { expect, it, onTestFinished } from 'vitest';

import { asOwner } from '../../monitor/support.js';

const READ = 'GET /api/sessions/{sessionId}/replies';
const SEND = 'POST /api/sessions/{sessionId}/replies';
const body = { id: 'reply-one', text: 'Ship it', turn: 0, after: null } as const;

/** Starts a monitor with one idle session of OpenCode. */
async function start(settings: MonitorSettings) {
  const dir = await tempDir();
  const monitor = await startMonitor({ port: 0, data: dir.path, ...settings });
  onTestFinished(async () => {
    await monitor.close();
    await dir.remove();
  });
  const { url } = monitor;
  const owner = await asOwner(monitor);
  const post = (type: string, text: string) =>
    fetchAsHook(`${url}/hooks/opencode`, {
      method: 'POST',
      body: text,
      headers: { 'content-type': type, ...owner },
    });
  const call = (members: object) =>
    post('application/json', JSON.stringify({ session_id: 's', ...members }));
  await call({ hook_event_name: 'SessionStart' });
  const ownerToken = owner.authorization.replace('Bearer ', '');
  const api = createClient({ url, token: ownerToken });
  const { sessionId } = (await api.call('GET /api/sessions')).sessions[0]!;
  return { dir, url, api, ownerToken, sessionId, post, call };
}

it('a reply needs more than the file owner-token, and the default level stores no text', async () => {
  const { dir, url, api, sessionId, post, call } = await start({ replies: true });
  const { token } = JSON.parse(await readFile(dir.file('owner-token'), 'utf8')) as {
    token: string;
  };
  for (const other of [createClient({ url }), createClient({ url, token })]) {
    await expect(other.call(SEND, { sessionId, body })).rejects.toMatchObject({ status: 403 });
  }

  const poll = post(LISTEN_TYPE, 's');
  const read = () => api.call(READ, { sessionId });
  await expect.poll(read).toMatchObject({ channel: { when: 'now' } });
  await api.call(SEND, { sessionId, body });
  expect(await (await poll).json()).toMatchObject({ message: { type: 'prompt', text: 'Ship it' } });
  expect(await readFile(dir.file('plugin-state/replies.json'), 'utf8')).not.toContain('Ship it');
  expect(await read()).toMatchObject({ latest: { state: 'sending' } });

  await call({ hook_event_name: 'UserPromptSubmit', turn_id: 't', prompt: 'Ship it' });
  await expect.poll(read).toMatchObject({ latest: { state: 'arrived' } });
  const audit = JSON.stringify(await api.call('GET /api/audit'));
  expect(audit).toContain(`Sent a prompt to session ${sessionId}`);
  expect(audit).not.toContain('Ship it');
});

it('a queued reply ends with the key of the browser that wrote it', async () => {
  const { url, api, ownerToken, sessionId, post, call } = await start({ replies: true });
  const [, code = ''] = (await pageAddress({ url, token: ownerToken })).split('#code=');
  const browser = await createBrowser(url, code);
  const page = createClient({ url, token: (await browser.signIn(url)).body.token ?? '' });
  await call({ hook_event_name: 'UserPromptSubmit', turn_id: 't', prompt: 'Build it' });
  void post(LISTEN_TYPE, 's').catch(() => undefined);
  const read = () => api.call(READ, { sessionId });
  await expect.poll(read).toMatchObject({ channel: { when: 'after-turn' } });

  await page.call(SEND, { sessionId, body: { ...body, turn: 1 } });
  expect(await read()).toMatchObject({ latest: { state: 'queued' } });
  await api.call('DELETE /api/browser-keys/{id}', { id: browser.id });
  await expect.poll(read).toMatchObject({ latest: { text: null, obstacle: { code: 'revoked' } } });
});
