import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';

import { parseEvent } from '@aepkit/envelope';
import { launch } from '@aepkit/testkit';
import { expect, it, onTestFinished } from 'vitest';

/** Runs a program whose requests never time out, against an endpoint that answers or hangs. */
async function run(body: string, isAnswered = true) {
  const types = new Set<string>();
  const server = createServer(async (request, response) => {
    const lines = (await text(request)).trim().split('\n');
    if (!isAnswered || request.headers.authorization !== 'Bearer secret') return;
    if (lines.some((line) => line.includes('job.refused'))) {
      return void response.writeHead(400).end();
    }
    for (const line of lines) types.add(parseEvent(line).event.type);
    response.writeHead(202).end();
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => server.close().closeAllConnections());
  const input = `
    import { createEmitter } from '@aepkit/emitter';
    import { httpTransport } from '@aepkit/emitter/http';
    const url = 'http://127.0.0.1:${(server.address() as AddressInfo).port}';
    const transport = httpTransport({ url, token: 'secret', requestTimeoutMs: 3_600_000 });
    const onLoss = ({ count }) => console.log('lost', count);
    const emitter = createEmitter({ agent: 'a', transport, onLoss });
    const session = await emitter.session();
    ${body}`;
  const options = { args: ['--input-type=module'], cwd: import.meta.dirname, input };
  return { ...(await launch(process.execPath, options).exit), types: [...types] };
}

const TURN = "await session.run('go', () => 1);";

it.each([
  [`${TURN} throw new Error('boom');`, ['run.started', 'run.finished']],
  [
    "await session.run('go', () => new Promise(() => void Promise.reject(new Error('boom'))));",
    ['run.started'],
  ],
])('an uncaught error loses no Events, and still ends the program: %s', async (body, types) => {
  const stderr = expect.stringContaining('Error: boom');
  expect(await run(body)).toMatchObject({ code: 1, stdout: '', stderr, types });
});

it('an endpoint that hangs keeps no crashed program alive', async () => {
  const exit = await run(`${TURN} throw new Error('boom');`, false);
  expect(exit).toMatchObject({ code: 1, stdout: 'lost 2\n' });
});

it('process.exit waits for nothing, even after an error that the program has handled', async () => {
  const body = `process.on('uncaughtException', () => setTimeout(() => {
      session.emit('progress.status');
      process.exit(3);
    }, 5));
    session.emit('progress.status');
    await emitter.flush();
    throw new Error('boom');`;
  expect(await run(body)).toMatchObject({ code: 3, stdout: 'lost 1\n' });
});

it("a request that hangs doesn't hold the process after a close's own timeout", async () => {
  const exit = await run(`${TURN} await emitter.close({ timeoutMs: 100 });`, false);
  expect(exit).toMatchObject({ code: 0, stdout: 'lost 2\n' });
});

it('at a crash, a refused Event costs no other', async () => {
  const body = `session.emit('progress.status');
    session.emit('x.acme.job.refused');
    session.emit('x.acme.job.done');
    throw new Error('boom');`;
  const types = ['progress.status', 'x.acme.job.done'];
  expect(await run(body)).toMatchObject({ stdout: 'lost 1\n', types });
});

it("a crash sends nothing past a user's wrapper", async () => {
  const body = `const { send } = transport;
    transport.send = (batch, options) => send([], options);
    ${TURN} throw new Error('boom');`;
  expect(await run(body)).toMatchObject({ stdout: 'lost 2\n', types: [] });
});
