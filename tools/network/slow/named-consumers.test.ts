// Kills a named consumer and its collectors at random moments, while Events keep coming.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';

import { connect } from '@aepkit/client/http';
import { buildWire, launchNode, reservePort, tempDir } from '@aepkit/testkit';
import { expect, it, onTestFinished, vi } from 'vitest';

import { COLLECTOR, startCluster, token } from '../test/integration/cluster.js';

const CONSUMER = join(import.meta.dirname, 'named-consumer.mjs');
const ROUNDS = Number(process.env.FAULT_ROUNDS ?? 12);
const FILTER = { type: 'tool.failed' };
const PATIENT = { timeout: 120_000 };

async function startOnFiles() {
  const home = await tempDir();
  onTestFinished(home.remove);
  const port = await reservePort();
  async function start() {
    const env = { HOME: home.path, AEP_PORT: String(port), AEP_TOKEN: token };
    const program = launchNode(COLLECTOR, { env });
    onTestFinished(async () => void (await program.stop('SIGKILL')));
    await program.output(/ready at/);
    return program;
  }
  let collector = await start();
  async function kill(): Promise<void> {
    await collector.stop('SIGKILL');
    collector = await start();
  }
  return { url: `http://127.0.0.1:${port}`, faults: { kill } };
}

it.each([
  ['files', startOnFiles],
  ['two replicas on PostgreSQL', () => startCluster('collector')],
  ['two replicas on JetStream', () => startCluster('JetStream collector')],
])('a named consumer misses nothing on %s', { timeout: 600_000 }, async (_, startServers) => {
  const { url, faults } = await startServers();
  await using folder = await tempDir();
  const file = folder.file('handled');
  const readHandled = () => readFileSync(file, { encoding: 'utf8', flag: 'a+' }).match(/.+/g) ?? [];
  function startConsumer(round: number) {
    const transport = round % 2 === 0 ? '@aepkit/client' : '@aepkit/client/http';
    const program = launchNode(CONSUMER, { args: [transport, url, token, file] });
    onTestFinished(async () => void (await program.stop('SIGKILL')));
    return program;
  }

  const readPlace = () =>
    vi.waitFor(async () => {
      const response = await fetch(`${url}/consumers?name=failures`, {
        method: 'POST',
        headers: { authorization: `Bearer ${token}` },
        body: JSON.stringify({ filter: FILTER }),
      });
      expect(response.status).toBe(200);
      return ((await response.json()) as { cursor: string }).cursor;
    }, PATIENT);

  const sent: string[] = [];
  const stopSending = new AbortController();
  const limits = { maxAttempts: Infinity, maxRetryMs: Infinity, maxBackoffMs: 500 };
  await using sender = connect(url, { token, ...limits });
  async function send(): Promise<void> {
    for (let seq = 0; !stopSending.signal.aborted; seq += 1) {
      const batch = ['tool.failed', 'tool.completed', 'tool.failed'].map((type, index) =>
        buildWire({ type, session: `s${index}-${Math.floor(seq / 20)}`, seq: seq % 20 }),
      );
      await sender.send(batch);
      sent.push(...batch.flatMap(({ event }) => (event.type === 'tool.failed' ? event.id : [])));
    }
  }
  const sending = send();

  const serverFaults = Object.values<() => Promise<void>>(faults);
  for (let round = 0; round < ROUNDS; round += 1) {
    const place = await readPlace();
    const consumer = startConsumer(round);
    await expect.poll(readPlace, PATIENT).not.toBe(place);
    const goal = readHandled().length + 1 + Math.floor(Math.random() * 300);
    await expect.poll(() => readHandled().length, PATIENT).toBeGreaterThan(goal);
    const fault = serverFaults[round % serverFaults.length]!();
    if (Math.random() < 0.5) await fault;
    expect((await consumer.stop('SIGKILL')).signal, consumer.stderr()).toBe('SIGKILL');
    await fault;
  }
  stopSending.abort();
  await sending;

  const last = startConsumer(0);
  function countMissing(): number {
    const handled = new Set(readHandled());
    return sent.filter((id) => !handled.has(id)).length;
  }
  await expect.poll(countMissing, PATIENT).toBe(0);
  expect(await last.stop()).toMatchObject({ code: 0 });
  const rest = sender.subscribe({ name: 'failures', filter: FILTER, live: false });
  expect(await Array.fromAsync(rest)).toEqual([]);
});
