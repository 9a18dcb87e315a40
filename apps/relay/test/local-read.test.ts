import { once } from 'node:events';
import { readdir, rm, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { join } from 'node:path';

import { findLocalKey, writeLocalKey } from '@aepkit/access/internal/local-key';
import { connect } from '@aepkit/client';
import { connect as connectHttp } from '@aepkit/client/http';
import { stateFolder } from '@aepkit/config/internal/folders';
import { buildWire, tempDir, watchLogger } from '@aepkit/testkit';
import { expect, it, onTestFinished, vi } from 'vitest';

import { type RelaySettings, startRelay } from '../src/index.js';
import { post, stream } from './support.js';

const REFUSAL = /--local-read .* a first token also closes anonymous sending/;

async function start(settings: RelaySettings = {}) {
  const { logger, ...log } = watchLogger();
  const relay = await startRelay({ port: 0, 'shutdown-ms': 0, ...settings }, { logger });
  onTestFinished(() => relay.close());
  const get = async (path: string, headers = {}) => {
    const response = await fetch(relay.url + path, { headers });
    return { status: response.status, text: await response.text() };
  };
  return { ...relay, ...log, get };
}

const findKey = async (url: string) =>
  (await findLocalKey(stateFolder(), new URL(url), fetch))?.token ?? 'none';

it.each([
  ['SSE', connectHttp],
  ['WebSocket', connect],
])('a reader without a key is refused over %s, and told what to set', async (_, open) => {
  const { url } = await start();
  await using client = open(url);
  await expect(Array.fromAsync(client.subscribe())).rejects.toThrow(REFUSAL);
});

it('a caller without a key gets no roster', async () => {
  await using client = connect((await start()).url);
  await expect(client.roster()).rejects.toThrow(REFUSAL);
});

it('a scraper without a key is refused, and the log says why', async () => {
  const { get, messages } = await start();
  expect(await get('/metrics')).toEqual({ status: 403, text: expect.stringMatching(REFUSAL) });
  expect(JSON.stringify(messages)).toContain('--local-read metadata');
  expect((await (await start({ 'local-read': 'metadata' })).get('/metrics')).status).toBe(200);
});

it('a link that may not use the local key logs the refusal', async () => {
  const { until } = await start({ upstream: [(await start()).url], 'upstream-as-owner': false });
  expect((await until(/cannot read from this upstream/)).reason).toMatch(REFUSAL);
});

it.each([
  ['127.0.0.1', {}],
  ['localhost', { 'local-read': 'metadata' }],
] as const)(
  'a link reads all of your relay at %s with %j, also after a restart',
  async (host, settings) => {
    const first = await start(settings);
    const upstream = [first.url.replace('127.0.0.1', host)];
    const { url, until, messages } = await start({ upstream, 'local-read': 'full' });
    const lines = await stream(url, { from: 'all', capture: 'full' });
    const send = async (prompt: string) => {
      const event = {
        session: prompt,
        type: 'run.started',
        run: 'r',
        capture: 'full',
        data: { prompt },
      } as const;
      await post(first.url, [buildWire(event)]);
      const received = await lines.until((all) =>
        all.some((line) => line.includes(`"session":"${prompt}"`)),
      );
      expect(received.at(-1)).toContain(`"prompt":"${prompt}"`);
    };
    await send('before');
    await first.close();
    await until(/^lost the connection/);
    await start({ ...settings, port: Number(new URL(first.url).port) });
    await send('after');
    await lines.close();
    expect(JSON.stringify(messages)).not.toContain('cannot read from');
  },
);

it("a link doesn't send the local key to a program that has taken over the port", async () => {
  const first = await start();
  const port = Number(new URL(first.url).port);
  const key = {
    url: first.url,
    token: await findKey(first.url),
    pid: process.pid,
    tokenFile: null,
  };
  const { until } = await start({ upstream: [first.url] });
  await until(/^reading from upstream/);
  await first.close();
  // As after a crash.
  const keyFile = writeLocalKey(stateFolder(), key);
  onTestFinished(() => rm(keyFile));
  const requests: string[] = [];
  await using other = createServer(({ url, rawHeaders }, response) => {
    requests.push(`${url} ${rawHeaders.join()}`);
    response.writeHead(401, { connection: 'close' }).end('{}');
  });
  await once(other.listen(port, '127.0.0.1'), 'listening');
  await until(/cannot read from this upstream/);
  expect(requests.join()).toContain('/local-key/proof');
  expect(requests.join()).not.toContain(key.token);
});

it('a link to a port that fetch refuses says so', async () => {
  const { until } = await start({ upstream: ['http://127.0.0.1:10080'] });
  expect((await until(/upstream/)).reason).toContain('fetch refuses this port');
});

it('probes, discovery and sending need no key, and a relay still ignores a token', async () => {
  const { url, get } = await start();
  for (const path of ['/livez', '/readyz', '/healthz', '/events']) {
    expect((await get(path)).status).toBe(200);
  }
  expect(await post(url, [buildWire()], { authorization: 'Bearer undefined' })).toBe(202);
});

it('the local key reads content, but only on this machine, and is never logged', async () => {
  const { url, get, messages } = await start({ token: 'a-token-of-the-tests' });
  const key = await findKey(url);
  const headers = { authorization: `Bearer ${key}` };
  const event = buildWire({ type: 'run.started', capture: 'full', data: { prompt: 'quince' } });
  await post(url, [event], headers);
  expect((await get('/stream?from=all&live=0', headers)).text).toContain('quince');

  const proxied = { 'x-forwarded-for': '192.0.2.1' };
  expect((await get('/stream?live=0', { ...headers, ...proxied })).status).toBe(401);
  expect((await get('/local-key/proof?nonce=n', proxied)).status).toBe(404);
  expect(JSON.stringify(messages)).not.toContain(key);
});

it("the local key can't send commands, or be traded for a token that can", async () => {
  await using dir = await tempDir();
  const { url } = await start({ 'owner-token': dir.file('owner') });
  const token = await findKey(url);
  await using client = connect(url, { token });
  await expect(client.pause(buildWire().event)).rejects.toThrow(/control/);
  const init = { method: 'POST', headers: { authorization: `Bearer ${token}` } };
  expect((await fetch(`${url}/write-proof`, init)).status).toBe(403);
});

it('a relay takes its key with it', async () => {
  const { close } = await start();
  const list = () => readdir(join(stateFolder(), 'servers'));
  expect(await list()).toHaveLength(1);
  await close();
  expect(await list()).toEqual([]);
});

it('a relay starts without a state folder, and warns only if nobody can read it', async () => {
  await using dir = await tempDir();
  await writeFile(dir.file('file'), '');
  vi.stubEnv('AEP_STATE', dir.file('file', 'state'));
  onTestFinished(() => void vi.unstubAllEnvs());
  expect(JSON.stringify((await start()).messages)).toContain('cannot leave a key');
  expect((await start({ token: 'a-token-of-the-tests' })).messages).toEqual([]);
});
