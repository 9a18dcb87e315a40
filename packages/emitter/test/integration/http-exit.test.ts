import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';

import { parseEvent } from '@aepkit/envelope';
import { launch, tempDir } from '@aepkit/testkit';
import { expect, it, onTestFinished } from 'vitest';

import { createProof, PROOF_PATH } from '../../src/agent-key.js';

const HTTP = "createEmitter({ agent: 'a', transport, onLoss })";

/** Runs a program whose requests never time out, against an endpoint that answers or hangs. */
async function run(body: string, isAnswered = true, create = HTTP) {
  const types = new Set<string>();
  let posts = 0;
  const server = createServer(async (request, response) => {
    const { pathname, searchParams } = new URL(request.url!, 'http://localhost');
    if (pathname === PROOF_PATH) {
      const proof = createProof('secret', searchParams.get('nonce')!);
      return void response.end(JSON.stringify({ proof }));
    }
    if (request.method !== 'POST') return void response.writeHead(404).end();
    posts += 1;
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
    import { createLocalEmitter } from '@aepkit/emitter/local';
    import { webSocketTransport } from '@aepkit/emitter/websocket';
    const url = 'http://127.0.0.1:${(server.address() as AddressInfo).port}';
    const transport = httpTransport({ url, token: 'secret', requestTimeoutMs: 3_600_000 });
    const onLoss = ({ count }) => console.log('lost', count);
    const emitter = ${create};
    const session = await emitter.session();
    ${body}`;
  const options = { args: ['--input-type=module'], cwd: import.meta.dirname, input };
  return { ...(await launch(process.execPath, options).exit), types: [...types], posts };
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

it.each([
  ['a WebSocket', "webSocketTransport({ url, token: 'secret' })"],
  ['a WebSocket with a lookup', "webSocketTransport({ url: () => ({ url, token: 'secret' }) })"],
])('an uncaught error loses no Events on %s', async (_, transport) => {
  const create = `createEmitter({ agent: 'a', transport: ${transport}, onLoss })`;
  const exit = await run(`${TURN} throw new Error('boom');`, true, create);
  expect(exit).toMatchObject({ code: 1, stdout: '', types: ['run.started', 'run.finished'] });
});

it.each([
  ['secret', ['run.started', 'run.finished']],
  ['another key', []],
])('at a crash, a local monitor gets Events if it proves the key: %s', async (token, types) => {
  await using folder = await tempDir();
  const create = `await (async () => {
    const { mkdirSync, writeFileSync } = await import('node:fs');
    const data = process.env.AEP_DATA = ${JSON.stringify(folder.path)};
    mkdirSync(data + '/hook');
    const key = JSON.stringify({ url, token: '${token}' });
    writeFileSync(data + '/hook/agent-key', key, { mode: 0o600 });
    return createLocalEmitter({ agent: 'a', onLoss });
  })()`;
  const exit = await run(`${TURN} throw new Error('boom');`, true, create);
  expect([exit.types, exit.posts]).toEqual([types, types.length / 2]);
});

it("a request that hangs doesn't hold the process after a flush's own timeout", async () => {
  const exit = await run(`${TURN} await emitter.flush({ timeoutMs: 100 });`, false);
  expect(exit).toMatchObject({ code: 0, stdout: 'lost 2\n' });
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
