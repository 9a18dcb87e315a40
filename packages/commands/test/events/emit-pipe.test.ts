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
async function openPipe(judge: (seqs: number[], request: number) => number) {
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
  return { command, write, accepted, requests: () => requests };
}

const until = (isDone: () => boolean) => vi.waitUntil(isDone, { timeout: 20_000, interval: 5 });

/** Likewise, and waits until a first Event was accepted. */
async function startPipe(judge: Parameters<typeof openPipe>[0]) {
  const pipe = await openPipe(judge);
  pipe.write(0);
  await until(() => pipe.accepted.length === 1);
  return pipe;
}

const toJson = (seq: number): string =>
  buildWire({ seq, type: 'progress.status', data: { phase: 'a' } }).json;

/** Advances a fake clock until the task has ended. */
async function fastForward<Result>(task: () => Promise<Result>): Promise<Result> {
  const clock = fakeClock();
  let hasEnded = false;
  const result = task().finally(() => (hasEnded = true));
  while (!hasEnded) await clock.advance(50);
  return result;
}

/** Sends SIGTERM, and lets its grace period pass. */
const terminate = ({ command }: Awaited<ReturnType<typeof startPipe>>) =>
  fastForward(() => command.stop());

it('after SIGTERM, emit still delivers the last Events of the program that feeds it', async () => {
  const { command, write, accepted } = await startPipe(() => 202);
  const exit = command.stop();
  write(1, 2);
  command.stdin.end();
  expect([(await exit).code, accepted]).toEqual([0, [0, 1, 2]]);
});

it('after SIGTERM, emit ends although its input stays open, and succeeds if all was delivered', async () => {
  const { code, stderr } = await terminate(await startPipe(() => 202));
  expect([code, stderr]).toEqual([0, '1 accepted\n']);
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

it.each([0, 1])(
  'emit reads on while line %i is in doubt, and then skips only that',
  async (bad) => {
    const pipe = await openPipe((seqs) => (seqs.includes(bad) ? 400 : 202));
    for (const seq of [0, 1, 2]) {
      const before = pipe.requests();
      pipe.write(seq);
      await until(() => (seq === bad ? pipe.requests() > before : pipe.accepted.includes(seq)));
    }
    pipe.command.stdin.end();
    const { code, stderr } = await pipe.command.exit;
    expect([code, stderr]).toEqual([1, expect.stringMatching(/2 accepted\n1 line skipped/)]);
  },
);

it('emit reports a last line that keeps getting a 400 as undelivered', async () => {
  const { command, write } = await startPipe((_, request) => (request === 1 ? 202 : 400));
  const { code, stderr } = await fastForward(() => {
    write(1);
    command.stdin.end();
    return command.exit;
  });
  expect([code, stderr]).toEqual([1, expect.stringMatching(/1 Event not delivered. 1 Event acc/)]);
});

it('emit tries each line before it gives up on a 400', async () => {
  const { command, write, accepted } = await openPipe((seqs) => (seqs[0]! < 150 ? 400 : 202));
  write(...Array.from({ length: 151 }, (_, seq) => seq));
  command.stdin.end();
  expect([(await command.exit).code, accepted]).toEqual([1, [150]]);
});
