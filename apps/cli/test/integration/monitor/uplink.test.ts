import { writeFileSync } from 'node:fs';

import { createClient } from '@aepkit/model/api/client';
import { type MonitorSettings, startMonitor } from '@aepkit/monitor-plugins/monitor';
import { tempDir } from '@aepkit/testkit';
import { expect, it, onTestFinished, vi } from 'vitest';

import { asOwner } from '../../monitor/support.js';

const TOKEN = 'token-of-the-laptop-0123456789abcdefghijkl';
const PATIENT = { timeout: 20_000 };

it('a person at the central monitor answers the permission prompt of an agent on a laptop', async () => {
  const dir = await tempDir();
  onTestFinished(dir.remove);
  async function start(name: string, settings: MonitorSettings) {
    const common = { port: 0, data: dir.file(name), spool: 'off', 'shutdown-ms': 50 };
    const monitor = await startMonitor({ ...common, ...settings });
    onTestFinished(() => monitor.close());
    return { url: monitor.url, ...(await asOwner(monitor)) };
  }
  writeFileSync(dir.file('tokens'), `laptop emit ${TOKEN}\n`, { mode: 0o600 });
  const central = await start('central', { 'token-file': dir.file('tokens') });
  const { url, authorization } = await start('laptop', {
    uplink: central.url,
    'uplink-token': TOKEN,
    'uplink-capture': 'redacted',
    'uplink-answers': true,
  });

  const output = fetch(`${url}/hooks/claude-code`, {
    method: 'POST',
    body: JSON.stringify({
      session_id: 'ask',
      hook_event_name: 'PermissionRequest',
      cwd: '/',
      tool_name: 'Bash',
      tool_input: { command: 'make' },
    }),
    headers: { 'content-type': 'application/json', 'aep-hold': '60000', authorization },
  }).then((response) => response.text());

  const token = central.authorization.slice('Bearer '.length);
  const api = createClient({ url: central.url, token });
  const findRequest = async () => (await api.call('GET /api/requests')).requests[0];
  const { sessionId, event } = await vi.waitUntil(findRequest, PATIENT);
  const allow = () =>
    api.call('POST /api/sessions/{sessionId}/requests/{event}/decision', {
      sessionId,
      event,
      body: { decision: { option: 'allow' } },
    });
  await expect.poll(allow, PATIENT).toMatchObject({ outcome: { type: 'accepted' } });
  expect(await output).toContain('allow');
});
