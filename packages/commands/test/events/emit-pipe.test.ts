import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';

import { parseEvent } from '@aepkit/envelope';
import { buildWire, tempDir } from '@aepkit/testkit';
import { lines } from '@aepkit/testkit/commands';
import { fakeClock } from '@aepkit/testkit/fake-clock';
import { expect, it, onTestFinished, vi } from 'vitest';

import { aepIn } from '../support.js';

/** Starts `aep emit -` on an endpoint that answers with the status that `judge` returns. */
async function startPipe(judge: (seqs: number[], request: number) => number) {
  const accepted: number[] = [];
  let requests = 0;
  const server = createServer(async (request, response) => {
    const seqs = lines(await text(request)).map((line) => parseEvent(line).event.seq!);
    const status = judge(seqs, (requests += 1));
    if (status === 202) accepted.push(...seqs);
    response.writeHead(status, { 'content-type': 'application/json' });
    response.end(JSON.stringify({ error: 'Bad Request' }));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => server.close().closeAllConnections());
  const home = await tempDir();
  onTestFinished(() => home[Symbol.asyncDispose]());
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const command = aepIn(home.path).start(['emit', '-', '--url', url]);
  const write = (...seqs: number[]) =>
    command.stdin.write(seqs.map((seq) => `${toJson(seq)}\n`).join(''));
  write(0);
  await vi.waitUntil(() => accepted.length === 1, { timeout: 20_000, interval: 5 });
  return { command, write, accepted };
}

const toJson = (seq: number): string =>
  buildWire({ seq, type: 'progress.status', data: { phase: 'a' } }).json;

/** Sends SIGTERM, and lets its grace period pass. */
async function terminate({ command }: Awaited<ReturnType<typeof startPipe>>) {
  const clock = fakeClock();
  let hasEnded = false;
  const exit = command.stop().finally(() => (hasEnded = true));
  while (!hasEnded) await clock.advance(50);
  return exit;
}

it('after SIGTERM, emit still delivers the last Events of the program that feeds it', async () => {
  const { command, write, accepted } = await startPipe(() => 202);
  const exit = command.stop();
  write(1, 2);
  command.stdin.end();
  expect([(await exit).code, accepted]).toEqual([0, [0, 1, 2]]);
});

it('after SIGTERM, emit ends although its input stays open, and says so', async () => {
  const { code, stderr } = await terminate(await startPipe(() => 202));
  expect([code, stderr]).toEqual([1, expect.stringContaining('before the end of the input')]);
});

it('after SIGTERM in an outage, emit counts what it holds and what is still in the pipe', async () => {
  const pipe = await startPipe((_, request) => (request === 1 ? 202 : 401));
  pipe.write(1, 2);
  await pipe.command.output(/waiting for/);
  pipe.write(3, 4, 5);
  const { code, stderr } = await terminate(pipe);
  expect([code, stderr]).toEqual([1, expect.stringMatching(/5 Events not delivered. 1 Event acc/)]);
});

it("emit waits out a gateway's 400", async () => {
  const { command, write, accepted } = await startPipe((_, request) => (request === 2 ? 400 : 202));
  write(1);
  command.stdin.end();
  expect([(await command.exit).code, accepted]).toEqual([0, [0, 1]]);
});

it('emit skips only the line that an app refuses with its own 400', async () => {
  const { command, write, accepted } = await startPipe((seqs) => (seqs.includes(1) ? 400 : 202));
  write(1, 2, 3);
  command.stdin.end();
  const { code, stderr } = await command.exit;
  expect([code, stderr, accepted]).toEqual([1, expect.stringContaining('-:2: '), [0, 2, 3]]);
});
