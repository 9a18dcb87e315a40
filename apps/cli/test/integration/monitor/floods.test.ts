import { loadAgent } from '@aepkit/agents';
import { type Monitor, startMonitor } from '@aepkit/monitor-plugins/monitor';
import { buildWire, type TempDir, tempDir } from '@aepkit/testkit';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';

import { asOwner, ndjson, post } from '../../monitor/support.js';

let dir: TempDir;
let monitor: Monitor;
let owner: Record<string, string>;

beforeAll(async () => {
  dir = await tempDir();
  const settings = {
    port: 0,
    'local-read': 'metadata',
    data: dir.path,
    capture: 'redacted',
    'max-connections': 40,
  } as const;
  monitor = await startMonitor(settings);
  owner = await asOwner({ data: dir.path });
});

afterAll(async () => {
  await monitor.close();
  await dir.remove();
});

/** Opens a stream, which stays open until the end of the test. Returns the status. */
async function openStream(path: string, headers?: Record<string, string>): Promise<number> {
  const response = await fetch(monitor.url + path, { headers: { ...headers } });
  onTestFinished(() => response.body?.cancel());
  return response.status;
}

it.each([
  ['/api/changes', 100],
  ['/stream', 40],
])('the owner can read %s while another caller opens all that it can', async (path, limit) => {
  const statuses = await Promise.all(Array.from({ length: limit }, () => openStream(path)));
  const opened = statuses.filter((status) => status === 200).length;
  expect(opened).toBeGreaterThan(limit / 2);
  expect(opened).toBeLessThanOrEqual(limit * 0.75);
  expect(await openStream(path, owner)).toBe(200);
});

it('a batch with too many sessions is rejected whole, and its sender can split it', async () => {
  const events = Array.from({ length: 501 }, (_, index) =>
    buildWire({ id: `many-${index}`, session: `many-${index}` }),
  );
  expect((await post(monitor.url, ndjson(events))).status).toBe(413);
  const listed = await fetch(`${monitor.url}/api/sessions?prefix=many`);
  expect(await listed.json()).toMatchObject({ sessions: [] });
  expect((await post(monitor.url, ndjson(events.slice(1)))).status).toBe(202);
});

it('a large record loses its secrets in the thread, and an invalid one is rejected', async () => {
  const { adapter } = await loadAgent('claude-code');
  const payload = { session_id: 'large', hook_event_name: 'UserPromptSubmit', prompt: 'PROMPT' };
  const record = adapter.create({ host: 'localhost', ceiling: 'redacted' }).read(payload);
  const prompt = `DB_PASSWORD=hunter2 ${'quince '.repeat(10_000)}`;
  const line = JSON.stringify(record).replace('PROMPT', prompt);

  const response = await fetch(`${monitor.url}/hooks/claude-code`, {
    method: 'POST',
    headers: { 'content-type': 'application/x-ndjson' },
    body: `${line}\n${line.replace('"session":"large"', '"session":7')}\n`,
  });
  expect(await response.json()).toMatchObject({
    accepted: 1,
    refused: [{ line: 2, error: 'invalid-record' }],
  });
  const stored = await fetch(`${monitor.url}/api/sessions?prefix=large`, { headers: owner });
  const text = await stored.text();
  expect(text).toContain('DB_PASSWORD=[REDACTED');
  expect(text).not.toContain('hunter2');
});
