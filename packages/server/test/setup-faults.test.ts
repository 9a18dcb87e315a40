import { once } from 'node:events';
import { createServer as createHttpServer } from 'node:http';
import type { AddressInfo } from 'node:net';

import { connect } from '@aepkit/client';
import { connect as connectHttp, discover } from '@aepkit/client/http';
import { buildWire } from '@aepkit/testkit';
import { expect, it, onTestFinished, vi } from 'vitest';

import { createServer } from '../src/index.js';

const login = () => ({ name: 'kim', scopes: ['emit', 'observe'], sessions: 'all' }) as const;
const origin = 'https://shop.example';

function watchConsole() {
  const warn = vi.spyOn(console, 'warn').mockReturnValue();
  onTestFinished(() => warn.mockRestore());
  return warn.mock.calls;
}

it('a refused origin is misconfigured for every client, and is printed once a minute', async () => {
  vi.useFakeTimers({ toFake: ['performance'] });
  onTestFinished(() => void vi.useRealTimers());
  const warnings = watchConsole();
  await using aep = createServer({ login });
  const url = await aep.listen(0);
  const options = { headers: { origin } };
  await using socket = connect(url, options);
  await using http = connectHttp(url, options);
  for (const attempt of [
    () => socket.subscribe()[Symbol.asyncIterator]().next(),
    () => http.subscribe()[Symbol.asyncIterator]().next(),
    () => http.send([buildWire()]),
    () => discover(url, options),
  ]) {
    await expect(attempt()).rejects.toMatchObject({
      code: 'misconfigured',
      reason: 'origin-not-allowed',
    });
  }
  const info = { code: 'origin-not-allowed', origin, host: new URL(url).host };
  expect(warnings).toEqual([[info, expect.stringContaining('Host $http_host')]]);

  vi.advanceTimersByTime(60_000);
  await fetch(`${url}/stream`, options);
  expect(warnings).toHaveLength(2);
});

it.each(['Unauthorized', '{"error":"session expired"}', '{"error":"not-found"}'])(
  "an app's own 401 is unauthorized for every client: %s",
  async (body) => {
    await using app = createHttpServer((_, response) => response.writeHead(401).end(body));
    await once(app.listen(0, '127.0.0.1'), 'listening');
    const url = `http://127.0.0.1:${(app.address() as AddressInfo).port}`;
    await using socket = connect(url);
    await using http = connectHttp(url);
    for (const attempt of [
      () => Array.fromAsync(socket.subscribe()),
      () => Array.fromAsync(http.subscribe()),
      () => socket.send(buildWire()),
      () => http.send(buildWire()),
      () => discover(url),
    ]) {
      await expect(attempt()).rejects.toMatchObject({ code: 'unauthorized', status: 401 });
    }
    for (const client of [socket, http]) {
      const items = await Array.fromAsync<unknown>(client.subscribe().items());
      expect(items).toMatchObject([{ type: 'rejected', code: 'unauthorized' }]);
    }
  },
);

it("a page's WebSocket at a server that takes no upgrades is printed, but an emitter's isn't", async () => {
  const warnings = watchConsole();
  await using aep = createServer({ login });
  const headers = { host: 'shop.example', 'sec-websocket-key': 'key' };
  await aep.fetch(new Request(`${origin}/socket`, { headers }));
  expect(warnings).toEqual([]);
  await aep.fetch(new Request(`${origin}/socket`, { headers: { ...headers, origin } }));
  expect(warnings).toEqual([[expect.anything(), expect.stringContaining("server.on('upgrade'")]]);
});

it("a caller who isn't logged in is no fault of the setup", async () => {
  const warnings = watchConsole();
  await using aep = createServer({ login: () => undefined });
  await using client = connect(await aep.listen(0));
  await expect(client.roster()).rejects.toMatchObject({ code: 'unauthorized' });
  expect(warnings).toEqual([]);
});

it.each([
  ['OPTIONS', '/events'],
  ['OPTIONS', '/stream'],
  ['GET', '/events'],
])('a page that gets no further than %s %s has its origin printed', async (method, path) => {
  const warnings = watchConsole();
  await using aep = createServer({ login });
  const headers = { host: 'aep.example', origin };
  await aep.fetch(new Request(`https://aep.example${path}`, { method, headers }));
  expect(warnings).toMatchObject([[{ origin }, expect.stringContaining('allowedOrigins')]]);
});

it.each([
  ['socket', connect],
  ['stream', connectHttp],
])('a %s that finds the server full is printed, and counted once', async (_, connectWith) => {
  const logger = { warn: vi.fn(), error: vi.fn(), debug: vi.fn() };
  await using aep = createServer({ login, logger, maxConnections: 1 });
  const url = await aep.listen(0);
  const { body } = await fetch(`${url}/stream`);
  onTestFinished(() => body?.cancel());
  expect(logger.warn).not.toHaveBeenCalled();

  for (let attempt = 0; attempt < 2; attempt += 1) {
    await using client = connectWith(url);
    for await (const { type } of client.subscribe().items()) if (type === 'closed') break;
  }
  const info = expect.objectContaining({ code: 'too-many-connections' });
  expect({ warnings: logger.warn.mock.calls, repeats: logger.debug.mock.calls }).toEqual({
    warnings: [
      [info, expect.stringContaining('Raise maxConnections')],
      [info, 'a request was rejected'],
    ],
    repeats: [[info, 'a request was rejected']],
  });
});
