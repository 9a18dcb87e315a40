import { once } from 'node:events';
import { writeFile } from 'node:fs/promises';
import { connect } from 'node:tls';
import v8 from 'node:v8';

import type { Principal } from '@aepkit/access';
import { memoryLog } from '@aepkit/hub';
import { ReplayBuffer } from '@aepkit/replay-buffer';
import { buildSession, buildWire, rawClient, selfSigned, tempDir } from '@aepkit/testkit';
import { replaceBuiltins } from '@aepkit/testkit/system';
import { expect, it, vi } from 'vitest';

import { RateLimits } from '../../src/limits.js';
import { line, serve } from '../support.js';

/** Waits until the endpoint has rejected an Event. */
async function untilRejected(metrics: () => Promise<Response>): Promise<void> {
  await expect
    .poll(async () => (await metrics()).text(), { timeout: 30_000 })
    .toMatch(/"rejected"\} [1-9]/);
}

it('a token can use ten seconds of its rate in one burst, and succeeds again after Retry-After', () => {
  let now = 0;
  using _clock = vi.spyOn(performance, 'now').mockImplementation(() => now);
  const rates = new RateLimits(() => 2);
  const principal: Principal = {
    name: 'ci',
    tokenId: 'ci',
    scopes: new Set(),
    authenticated: true,
  };
  const request = (): void => rates.countRequest(principal);
  const retryAfter = (seconds: string) =>
    expect.objectContaining({ headers: { 'retry-after': seconds } }) as Error;
  request();
  now += 3_600_000;
  for (let count = 0; count < 20; count++) request();
  expect(request).toThrow(retryAfter('1'));
  rates.countEvents(10, { principal, via: 'post' });
  expect(request).toThrow(retryAfter('5'));
  now += 5000;
  expect(request).not.toThrow();
});

it('a token above its rate gets 429 on all routes, its WebSocket pauses, and other tokens continue', async () => {
  await using server = await serve([line('slow', 'all'), line('fast', 'all', 'rate=100000')], {
    'rate-limit': 1,
  });
  const socket = await server.connect('slow');
  for (const name of ['slow', 'fast', 'fast']) {
    expect((await server.post(name, buildSession(500, { session: name }))).status).toBe(202);
  }
  for (const response of [
    await server.post('slow'),
    await server.get('/stream', 'slow'),
    await server.get('/metrics', 'slow'),
  ]) {
    expect([response.status, response.headers.get('retry-after')]).toEqual([
      429,
      expect.stringMatching(/^\d{3}$/),
    ]);
  }
  socket.send(buildWire().event);
  await untilRejected(() => server.get('/metrics', 'fast'));
  await server.change({ 'rate-limit': 0 });
  expect(await socket.ask({ type: 'ping' })).toMatchObject({ type: 'pong' });
  expect(server.stats().ingested).toBe(1501);
});

it.each([
  ['min-free-mb', 1_000_000_000],
  ['max-memory-mb', 1],
])(
  'beyond %s an endpoint rejects Events with 503, is alive but not ready, and recovers',
  async (key, value) => {
    await using server = await serve([], { [key]: value });
    const statuses = () =>
      Promise.all(
        ['/livez', '/readyz', '/stream?live=0'].map(
          async (path) => (await server.get(path)).status,
        ),
      );
    // If the body were read, this would be a 400.
    const rejected = await server.post(undefined, []);
    expect([rejected.status, rejected.headers.get('retry-after'), await rejected.text()]).toEqual([
      503,
      '1',
      expect.stringContaining(key),
    ]);
    expect([await statuses(), server.stats().ingested]).toEqual([[200, 503, 200], 0]);
    await server.change({ [key]: 0 });
    expect([await statuses(), (await server.post()).status]).toEqual([[200, 200, 200], 202]);
  },
);

it('an endpoint rejects Events while its heap is almost full, but not because of garbage', async () => {
  const statistics = v8.getHeapStatistics();
  const used = vi.fn(() => 0);
  replaceBuiltins(v8, { getHeapStatistics: () => ({ ...statistics, used_heap_size: used() }) });
  await using server = await serve();
  used.mockReturnValueOnce(statistics.heap_size_limit);
  await server.change({});
  expect((await server.post()).status).toBe(202);

  used.mockReturnValue(statistics.heap_size_limit);
  await server.change({});
  const rejected = await server.post();
  expect([rejected.status, await rejected.text()]).toEqual([503, expect.stringContaining('heap')]);

  used.mockReturnValue(0);
  await server.change({});
  expect((await server.post()).status).toBe(202);
});

type Server = Awaited<ReturnType<typeof serve>>;

/** Connects an agent that can be told to cancel the session `s1`. */
async function connectAgent(server: Server) {
  const capabilities = { control: { accepts: ['control.cancel'] } };
  const agent = await server.connect('dan', 'a1', { capabilities });
  agent.send(buildWire({ session: 's1' }).event);
  await agent.ask({ type: 'ping' });
  return agent;
}

/** Has an agent send itself the same command twice, and returns what it receives. */
async function sendCommandTwice(server: Server, data: string) {
  const agent = await connectAgent(server);
  const { json } = buildWire({ type: 'control.cancel', session: 's1', seq: undefined, data: {} });
  const replies: unknown[] = [];
  for (let count = 0; count < 2; count++) {
    agent.socket.send(json.replace('"data":{}', `"data":${data}`));
    replies.push(await agent.next());
  }
  return replies;
}

it('a command with a number beyond the range of a double can be resent', async () => {
  await using server = await serve([line('dan', 'all')]);
  const delivered = { type: 'control.cancel', data: { n: Infinity } };
  expect(await sendCommandTwice(server, '{"n":1e999}')).toMatchObject([delivered, delivered]);
  expect((await server.get('/readyz')).status).toBe(200);
});

it('an endpoint stays ready if its own code fails on a command, and refuses only that', async () => {
  const events = memoryLog();
  // Comparing this with the command throws, although the log has answered.
  const wire = { json: '', event: { ...buildWire().event, data: { n: NaN } } };
  vi.spyOn(events, 'findOriginal').mockResolvedValueOnce({ wire, sender: 'dan' });
  await using server = await serve([line('dan', 'all')], {}, events);
  expect(await sendCommandTwice(server, '{}')).toMatchObject([
    { code: 'no-route' },
    { type: 'control.cancel' },
  ]);
  expect((await server.get('/readyz')).status).toBe(200);
});

it.each(['append', 'findOriginal', 'findOwner'] as const)(
  "an endpoint is not ready after its log's %s has failed on a command, whatever the error",
  async (method) => {
    const events = { ...memoryLog(), findOwner: () => Promise.resolve(undefined) };
    await using server = await serve([line('dan', 'all')], {}, events);
    const agent = await connectAgent(server);
    vi.spyOn(events, method).mockRejectedValue(new TypeError('fetch failed'));
    await agent.ask(
      buildWire({ type: 'control.cancel', session: 's1', seq: undefined, data: {} }).event,
    );
    expect((await server.get('/readyz')).status).toBe(503);
  },
);

it('an endpoint is not ready after a commit has failed', async () => {
  const events = memoryLog(new ReplayBuffer({}));
  vi.spyOn(events, 'append').mockRejectedValue(new Error('read-only disk'));
  await using server = await serve([], {}, events);
  expect([(await server.post()).status, (await server.get('/readyz')).status]).toEqual([503, 503]);
  await server.until(/cannot store Events/);
});

it('metrics count what happened, name only refused tokens, and have a scope that reads nothing else', async () => {
  await using server = await serve([
    line('scraper', 'metrics'),
    line('worker', 'emit'),
    line('reader', 'observe'),
  ]);
  const responses = [
    await server.get('/metrics'),
    await server.get('/metrics', 'worker'),
    await server.get('/stream', 'scraper'),
    await server.get('/metrics', 'reader'),
  ];
  expect(responses.map(({ status }) => status)).toEqual([401, 403, 403, 200]);
  const events = buildSession(8, { session: 'private' });
  await server.post('worker', events);
  await server.post('worker', events.slice(-1));
  await (
    await server.get('/stream?live=0&from=[{"session":"private","epoch":0,"seq":0}]', 'reader')
  ).text();
  const socket = await server.connect('reader');
  await socket.ask({ type: 'subscribe', id: 'live', filter: {} });
  const text = await (await server.get('/metrics', 'scraper')).text();
  expect(text.split('\n')).toEqual(
    expect.arrayContaining([
      'aep_ready 1',
      'aep_ingested_events_total{outcome="stored"} 8',
      'aep_ingested_events_total{outcome="duplicate"} 1',
      'aep_rejected_requests_total{status="403"} 2',
      'aep_rejected_requests_total{status="409"} 0',
      'aep_delivered_events_total 5',
      'aep_replay_misses_total 1',
      'aep_connections 1',
      'aep_subscriptions 1',
      'aep_store_duration_seconds_count 2',
      expect.stringMatching(/^aep_disk_free_bytes [1-9]/),
    ]),
  );
  expect(text.replaceAll(/^aep_token_refusals_total.*/gm, '')).not.toMatch(
    /private|scraper|worker|reader/,
  );
});

it('new TLS files count when both have changed, and open connections continue', async () => {
  await using dir = await tempDir();
  const [first, second] = [selfSigned('first'), selfSigned('second')];
  for (const part of ['cert', 'key'] as const) await writeFile(dir.file(part), first[part]);
  await using server = await serve([], {
    'tls-cert': dir.file('cert'),
    'tls-key': dir.file('key'),
  });
  const open = async () => {
    const socket = connect({ host: '127.0.0.1', port: server.port, rejectUnauthorized: false }).on(
      'error',
      () => undefined,
    );
    await once(socket, 'secureConnect');
    return socket;
  };
  await writeFile(dir.file('cert'), second.cert);
  expect(await server.reload()).toEqual([expect.stringMatching(/^cannot load the new TLS files/)]);
  await server.until(/old ones are still in effect: the key/);
  const scrape = await open();
  scrape.write('GET /metrics HTTP/1.0\r\nHost: localhost\r\n\r\n');
  expect((await scrape.toArray()).join('')).toContain('aep_reload_failed{files="tls"} 1');
  const before = await open();
  await writeFile(dir.file('key'), second.key);
  await server.until(/loaded the new TLS files/);
  const sockets = [before, await open()];
  expect(sockets.map((socket) => socket.getPeerCertificate().subject.CN)).toEqual([
    'first',
    'second',
  ]);
  for (const socket of sockets) {
    socket.write('GET /livez HTTP/1.1\r\nHost: localhost\r\n\r\n');
    expect(String(await once(socket, 'data'))).toContain('200 OK');
  }
});

it("idle connections outlast a minute, but don't count as consumers or hold up a shutdown", async () => {
  await using server = await serve([], { 'max-connections': 1, 'shutdown-ms': 300_000 });
  const unused = await rawClient(server.port);
  const idle = await rawClient(server.port);
  idle.write('GET /livez HTTP/1.1\r\nHost: 127.0.0.1\r\n\r\n');
  await idle.until(/"ok"/);
  const streams = [await server.get('/stream'), await server.get('/stream')];
  expect(streams.map(({ status }) => status)).toEqual([200, 503]);

  await server.close();
  expect(await idle.closed()).toContain('Keep-Alive: timeout=75');
  expect(await unused.closed()).toBe('');
});
