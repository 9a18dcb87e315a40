import { readOwnerToken } from '@aepkit/access/internal/owner-token';
import { ownerTokenFile } from '@aepkit/history/storage/data-folder';
import { type Client, createClient } from '@aepkit/model/api/client';
import { type Monitor, startMonitor } from '@aepkit/monitor-plugins/monitor';
import { type TempDir, tempDir } from '@aepkit/testkit';
import { afterAll, beforeAll, expect, it } from 'vitest';

let dir: TempDir;
let monitor: Monitor;
let api: Client;

async function start(): Promise<void> {
  monitor = await startMonitor({ port: 0, data: dir.path });
  const owner = await readOwnerToken(ownerTokenFile(dir.path));
  api = createClient({ url: monitor.url, token: owner?.token });
}

beforeAll(async () => {
  dir = await tempDir();
  await start();
});

afterAll(async () => {
  await monitor.close();
  await dir.remove();
});

it('the API counts a hook call that cannot be read as lost', async () => {
  expect((await api.call('GET /api/agents')).lost).toBeUndefined();
  await fetch(`${monitor.url}/hooks/qwen-code`, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: '{}',
  });
  await expect
    .poll(async () => (await api.call('GET /api/agents')).lost)
    .toMatchObject({ count: 1 });
});

it('the time of the last hook call survives a restart', async () => {
  const findLastCall = async () => {
    const { agents } = await api.call('GET /api/agents');
    return agents.find(({ agent }) => agent === 'codex')?.hooks?.lastCallAt;
  };
  expect(await findLastCall()).toBeNull();
  for (const session_id of ['first', 'second']) {
    await fetch(`${monitor.url}/hooks/codex`, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify({ session_id, hook_event_name: 'SessionStart' }),
    });
  }
  const before = await findLastCall();
  expect(before).toBeTypeOf('number');

  await monitor.close();
  await start();
  expect(await findLastCall()).toBe(before);
});
