// How long a hook call and the owner's page wait while a caller without a key floods the monitor.
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { request } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text as readText } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';

import { ownerTokenFile, readOwnerToken } from '@aepkit/access/internal/owner-token';
import { loadAgent } from '@aepkit/agents';
import { median, openBench, size } from '@aepkit/bench-kit';
import { buildWire, launchNode } from '@aepkit/testkit';
import { useThrowawayHome } from '@aepkit/testkit/home';

const { row, done } = openBench('floods');
const CALLS = size(30_000, 10);
const DAY_MS = 86_400_000;
const folder = mkdtempSync(join(tmpdir(), 'aepkit-bench-'));
process.once('exit', useThrowawayHome());

const script = fileURLToPath(new URL('../test/fixtures/run-monitor.mjs', import.meta.url));
const flags = {
  port: '0',
  data: folder,
  spool: 'off',
  capture: 'redacted',
  'local-read': 'metadata',
};
const monitor = launchNode(script, { args: [JSON.stringify(flags)] });
const [, url] = await monitor.output(/ready at (http:\S+:\d+)/);
const { token } = await readOwnerToken(ownerTokenFile(folder));

async function post(path, body, expectedStatus = 202) {
  const headers = { 'aep-version': '0.1', 'content-type': 'application/x-ndjson' };
  const response = await fetch(url + path, { method: 'POST', headers, body });
  const text = await response.text();
  if (response.status !== expectedStatus) throw new Error(`${path}: ${response.status} ${text}`);
}

async function get(path, headers) {
  const response = await fetch(url + path, { headers });
  await response.arrayBuffer();
  if (!response.ok) throw new Error(`${path}: ${response.status}`);
}

async function callHook() {
  const call = request({
    socketPath: join(folder, 'hook', 'socket'),
    method: 'POST',
    path: '/hooks/claude-code',
    headers: { 'content-type': 'application/json' },
  });
  call.end(JSON.stringify({ session_id: 'own', hook_event_name: 'PostCompact' }));
  const [response] = await once(call, 'response');
  const body = await readText(response);
  if (response.statusCode !== 202) throw new Error(body);
}

const loadPage = () => get('/api/sessions?limit=20', { authorization: `Bearer ${token}` });
const times = (count, create) => Array.from({ length: count }, (_, index) => create(index));
const toBody = (events) => Buffer.from(events.map(({ json }) => json).join('\n'));

/** Stores a session whose calls are spread over a year. */
async function storeLargeSession() {
  const events = times(2 * CALLS, (seq) =>
    buildWire({
      id: `large-${seq}`,
      session: 'large',
      run: 'r',
      seq,
      type: seq % 2 === 0 ? 'tool.requested' : 'tool.completed',
      time: new Date(Date.now() - 390 * DAY_MS * (1 - seq / (2 * CALLS))).toISOString(),
      data: { tool: { name: 'Bash', call_id: `call-${seq >> 1}` } },
    }),
  );
  while (events.length > 0) await post('/events', toBody(events.splice(0, 1000)));
  await get('/api/insights?limit=1');
}

/** Repeats a request until the flood has ended. Returns the times in milliseconds. */
async function repeatDuring(flood, send) {
  const waits = [];
  let isOver;
  do {
    const start = performance.now();
    await send();
    waits.push(performance.now() - start);
    isOver = await Promise.race([flood.then(() => true), sleep(20, false)]);
  } while (!isOver);
  return waits;
}

async function measure(title, flood) {
  const sides = { 'hook call': callHook, page: loadPage };
  const measuring = Object.entries(sides).map(async ([name, send]) => {
    const waits = await repeatDuring(flood, send);
    const note = `median ${median(waits).toFixed(0)} ms of ${waits.length}`;
    row(`${title}: longest ${name}`, Math.max(...waits), { unit: 'ms', atMost: 100, note });
  });
  await Promise.all(measuring);
}

/** Returns 15 MB of hook records, which the monitor has to redact again. */
async function createRecords(count) {
  const { adapter: definition } = await loadAgent('claude-code');
  const adapter = definition.create({ host: 'localhost', ceiling: 'redacted' });
  const prompt = 'key = value, mail a@b '.repeat(size(15e6, 1e3) / count / 22);
  const payload = { session_id: 'flood', hook_event_name: 'UserPromptSubmit', prompt: 'PROMPT' };
  const record = JSON.stringify(adapter.read(payload)).replace('PROMPT', prompt);
  return Buffer.from(times(count, () => record).join('\n'));
}

function createSessions(count, name) {
  const create = (index) => buildWire({ id: `${name}-${index}`, session: `${name}-${index}` });
  return toBody(times(count, create));
}

async function openStreams() {
  const streams = await Promise.all(times(size(100, 2), () => fetch(`${url}/api/changes`)));
  const own = await fetch(`${url}/api/changes`, { headers: { authorization: `Bearer ${token}` } });
  if (!own.ok) throw new Error(`the owner cannot read changes: ${own.status}`);
  for (const { body } of [...streams, own]) await body.cancel();
}

try {
  await storeLargeSession();
  await Promise.all([callHook(), loadPage()]);
  const readOften = (path) => Promise.all(times(size(50, 2), () => get(path)));
  const since = Date.now() - 399 * DAY_MS;

  await measure('no flood', sleep(size(1000, 1)));
  for (const count of [size(1000, 2), size(60, 1)]) {
    const records = await createRecords(count);
    await measure(`15 MB in ${count} hook records`, post('/hooks/claude-code', records));
  }
  await measure('50 conversations', readOften('/api/sessions/1/conversation'));
  await measure('50 reports over 399 days', readOften(`/api/insights?since=${since}`));
  await measure('100 streams', openStreams());

  const batch = createSessions(size(10_000, 501), 'whole');
  await measure('10,000 new sessions in a batch, which is rejected', post('/events', batch, 413));
  const parts = times(20, (part) => createSessions(size(500, 2), `part-${part}`));
  const posted = Promise.all(parts.map((part) => post('/events', part)));
  await measure('10,000 new sessions in 20 batches', posted);
} finally {
  await monitor.stop('SIGKILL');
  rmSync(folder, { recursive: true, force: true });
}
done();
