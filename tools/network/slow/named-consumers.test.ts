// Three processes share a name. They and their collectors fail at random, while Events keep coming.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';

import { connect } from '@aepkit/client/http';
import { buildWire, type Launched, launchNode, reservePort, tempDir } from '@aepkit/testkit';
import { expect, it, onTestFinished, vi } from 'vitest';

import { COLLECTOR, startCluster, token } from '../test/integration/cluster.js';

const CONSUMER = join(import.meta.dirname, 'named-consumer.mjs');
const ROUNDS = Number(process.env.FAULT_ROUNDS ?? 8);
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
])('they miss nothing on %s', { timeout: 900_000 }, async (_, startServers) => {
  const { url, faults } = await startServers();
  await using folder = await tempDir();
  const file = folder.file('handled');
  const readLines = () =>
    readFileSync(file, { encoding: 'utf8', flag: 'a+' }).match(/.+(?=\n)/g) ?? [];
  const readHandled = () => readLines().map((line) => line.split(' ')[0]);
  const workers = new Map<number, Launched>();
  function startWorker(): Launched {
    const transport = Math.random() < 0.5 ? '@aepkit/client' : '@aepkit/client/http';
    const program = launchNode(CONSUMER, { args: [transport, url, token, file] });
    onTestFinished(async () => void (await program.stop('SIGKILL')));
    workers.set(program.child.pid!, program);
    return program;
  }

  /** Waits until a process has handled some Events in a row, and returns its id. */
  async function findHolder(except?: number): Promise<number> {
    const before = readLines().length;
    const count = 20 + Math.floor(Math.random() * 200);
    return await vi.waitFor(() => {
      const pids = readLines()
        .slice(before)
        .slice(-count)
        .map((line) => Number(line.split(' ')[1]));
      expect(pids).toEqual(Array(count).fill(pids[0]));
      expect(pids[0]).not.toBe(except);
      return pids[0]!;
    }, PATIENT);
  }

  async function replace(pid: number, signal: NodeJS.Signals): Promise<void> {
    const { code, stderr } = await workers.get(pid)!.stop(signal);
    expect(code, stderr).toBe(signal === 'SIGTERM' ? 0 : null);
    workers.delete(pid);
    startWorker();
  }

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

  for (const _ of 'abc') startWorker();

  const serverFaults = Object.values<() => Promise<void>>(faults);
  for (let round = 0; round < ROUNDS; round += 1) {
    const holder = await findHolder();
    const fault = serverFaults[round % serverFaults.length]!();
    if (Math.random() < 0.5) await fault;
    if (round % 2 === 0) await replace(holder, 'SIGKILL');
    else process.kill(holder, 'SIGSTOP');
    await fault;
    await findHolder(holder);
    if (round % 2 === 1) process.kill(holder, 'SIGCONT');
  }

  // Once the repeats of the last fault are over, clean handovers add none.
  const newest = sent.at(-1);
  await expect.poll(() => readHandled().includes(newest), PATIENT).toBe(true);
  const { length: settled } = readHandled();
  for (const _ of 'abcd') await replace(await findHolder(), 'SIGTERM');
  stopSending.abort();
  await sending;

  function countMissing(): number {
    const handled = new Set(readHandled());
    return sent.filter((id) => !handled.has(id)).length;
  }
  await expect.poll(countMissing, PATIENT).toBe(0);
  const later = readHandled().slice(settled);
  expect(later.length - new Set(later).size).toBe(0);
  for (const worker of workers.values()) expect([0, null]).toContain((await worker.stop()).code);
  const rest = sender.subscribe({ name: 'failures', filter: FILTER, live: false });
  expect(await Array.fromAsync(rest)).toEqual([]);
});
