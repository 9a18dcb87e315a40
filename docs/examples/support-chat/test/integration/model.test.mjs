import { once } from 'node:events';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';

import { launch, reservePort, tempDir } from '@aepkit/testkit';
import { expect, it, onTestFinished, vi } from 'vitest';

const ENV = { MODEL_URL: 'http://127.0.0.1/v1', MODEL_NAME: 'tiny', MODEL_API_KEY: 'hunter2' };
const ANSWER = { choices: [{ delta: { content: 'Hi' }, finish_reason: 'stop' }] };
const REFUSAL = JSON.stringify({ error: { message: 'Bad key hunter2' } });

async function startApp(url) {
  const [dir, port] = [await tempDir(), await reservePort()];
  const env = {
    ...ENV,
    MODEL_URL: url,
    HOST: undefined,
    PORT: `${port}`,
    DATA: dir.path,
    DATABASE_URL: '',
  };
  const app = launch(process.execPath, {
    args: ['server.js'],
    cwd: join(import.meta.dirname, '../..'),
    env,
  });
  onTestFinished(() => app.stop('SIGKILL').then(dir.remove));
  await app.output(/Open http/);
  const headers = { cookie: 'user=kim', 'content-type': 'application/json' };
  const request = (init) => fetch(`http://127.0.0.1:${port}/chat`, { headers, ...init });
  return {
    printed: () => app.stdout() + app.stderr(),
    send: (text) => request({ method: 'POST', body: JSON.stringify({ text }) }),
    status: async () => (await (await request()).json()).turns.at(-1).status,
  };
}

it('the app uses your model, says when its server is down, and never prints its key', async () => {
  const port = await reservePort();
  const app = await startApp(`http://127.0.0.1:${port}/v1`);
  const warnings = () => app.printed().match(/Can't reach the model's server/g);
  await expect.poll(warnings).toHaveLength(1);

  const server = createServer((request, response) => {
    response.setHeader('connection', 'close');
    if (request.method === 'POST') server.emit('post', request, response);
    else response.writeHead(404).end();
  });
  await once(server.listen(port, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  async function expectTurn(status, respond) {
    const [[request, response]] = await Promise.all([once(server, 'post'), app.send('Hello')]);
    expect(request.headers.authorization).toBe('Bearer hunter2');
    expect(await json(request)).toMatchObject({
      model: 'tiny',
      stream_options: { include_usage: true },
    });
    respond(response);
    await expect.poll(app.status).toBe(status);
  }

  await expectTurn('failed', (response) => response.writeHead(401).end(REFUSAL));
  await expectTurn('failed', (response) => response.end(`data: ${REFUSAL}\n\n`));
  await expectTurn('finished', (response) => response.end(`data: ${JSON.stringify(ANSWER)}\n\n`));
  expect(warnings()).toHaveLength(1);
  await expectTurn('failed', (response) => {
    server.close();
    response.end();
  });
  await expect.poll(() => warnings().length).toBeGreaterThan(1);
  expect(app.printed()).toContain('Bad key');
  expect(app.printed()).not.toContain('hunter2');
});

it.each([
  { MODEL_URL: '' },
  { MODEL_NAME: '' },
  { MODEL_URL: '', MODEL_NAME: '' },
  { MODEL_URL: 'localhost:11434' },
  { MODEL_URL: 'http://localhost:port' },
  { MODEL_URL: 'http://me:hunter2@localhost/v1' },
  { MODEL_URL: 'http://localhost/v1?key=hunter2' },
  { MODEL_API_KEY: 'hunter2\r' },
])('the app refuses to start with %j, and names the variable', async (mistake) => {
  for (const [name, value] of Object.entries({ ...ENV, ...mistake })) vi.stubEnv(name, value);
  const print = vi.spyOn(console, 'error').mockReturnValue();
  vi.spyOn(process, 'exit').mockImplementation((code) => {
    throw new Error(`exit ${code}`);
  });
  const freshCopy = `../../model.js?${crypto.randomUUID()}`;
  await expect(import(freshCopy)).rejects.toThrow('exit 1');
  expect(print.mock.lastCall[0]).toContain(Object.keys(mistake)[0]);
  expect(print.mock.lastCall[0]).not.toContain('hunter2');
});
