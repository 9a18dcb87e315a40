import { writeFile } from 'node:fs/promises';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';

import { connect } from '@aepkit/client';
import type { PositionStore, SavedPosition } from '@aepkit/client/http';
import { UPSTREAMS } from '@aepkit/endpoint/plugins';
import type { WireEvent } from '@aepkit/envelope';
import { buildSession, buildWire, reservePort, tempDir, watchLogger } from '@aepkit/testkit';
import { describe, expect, it, onTestFinished } from 'vitest';

import { startRelay } from '../../src/index.js';
import { post, reading, seqs, stream } from '../support.js';

const TOKEN = 'a-token-for-the-upstream-0123456789';
const chainOf = async (url: string): Promise<{ id: string; from: string[] }> => {
  const { capabilities } = (await (await fetch(`${url}/events`)).json()) as {
    capabilities: { experimental: Record<string, { id: string; from: string[] }> };
  };
  return capabilities.experimental['aepkit.chain']!;
};

/** An endpoint with only a discovery document. */
async function stub(document: (url: string) => object): Promise<{ url: string; server: Server }> {
  const server = createServer((request, response) => {
    const url = `http://127.0.0.1:${String((server.address() as AddressInfo).port)}`;
    response.writeHead(request.url === '/events' ? 200 : 404, {
      'content-type': 'application/json',
    });
    response.end(JSON.stringify(document(url)));
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  return { url: `http://127.0.0.1:${String((server.address() as AddressInfo).port)}`, server };
}

describe('relay with an upstream', () => {
  it('relay forwards stored and new Events byte for byte, and lists its upstreams', async () => {
    const top = await startRelay({ port: 0, 'local-read': 'metadata' });
    const events = buildSession(5, { data: { tool: { name: 'é 👩‍💻' }, n: 1e2 } });
    expect(await post(top.url, events.slice(0, 3))).toBe(202);
    const { relay } = await reading([top.url]);
    const lines = await stream(relay.url, { from: 'all' });
    await lines.until((all) => all.length === 3);
    expect(await post(top.url, events.slice(3))).toBe(202);
    expect(await lines.until((all) => all.length === 5)).toEqual(events.map(({ json }) => json));
    expect(await chainOf(relay.url)).toEqual({ id: relay.id, from: [top.id] });
    const { relay: next } = await reading([relay.url]);
    expect((await chainOf(next.url)).from).toEqual([relay.id, top.id]);
    await Promise.all([next.close(), relay.close(), top.close()]);
  });

  it('relay reads from several upstreams, each in order', async () => {
    const tops = await Promise.all([
      startRelay({ port: 0, 'local-read': 'metadata' }),
      startRelay({ port: 0, 'local-read': 'metadata' }),
    ]);
    for (const [index, { url }] of tops.entries()) {
      await post(url, buildSession(20, { session: `s${index}` }));
    }
    const { relay } = await reading(tops.map(({ url }) => url));
    const lines = await (
      await stream(relay.url, { from: 'all' })
    ).until((all) => all.length === 40);
    for (const session of ['s0', 's1']) {
      expect(seqs(lines.filter((line) => line.includes(`"session":"${session}"`)))).toEqual(
        Array.from({ length: 20 }, (_, seq) => seq),
      );
    }
    await Promise.all([relay, ...tops].map((each) => each.close()));
  });

  it('relay uses SSE if the upstream has no WebSocket', async () => {
    const top = await startRelay({ port: 0, 'local-read': 'metadata' });
    await post(top.url, buildSession(2));
    const front = createServer((request, response) => {
      void fetch(`${top.url}${request.url ?? '/'}`).then(
        async (answer) => {
          response.writeHead(answer.status, {
            'content-type': answer.headers.get('content-type') ?? '',
          });
          if (request.url !== '/events') {
            for await (const chunk of answer.body as unknown as AsyncIterable<Uint8Array>) {
              response.write(chunk);
            }
          } else {
            response.write(
              JSON.stringify({
                ...((await answer.json()) as object),
                endpoints: { events: '/events', stream: '/stream' },
              }),
            );
          }
          response.end();
        },
        () => response.destroy(),
      );
    });
    await new Promise<void>((resolve) => front.listen(0, '127.0.0.1', resolve));
    const { relay } = await reading([
      `http://127.0.0.1:${String((front.address() as AddressInfo).port)}`,
    ]);
    const lines = await stream(relay.url, { from: 'all' });
    await lines.until((all) => all.length === 2);
    await post(top.url, buildSession(1, { first: 2 }));
    expect(seqs(await lines.until((all) => all.length === 3))).toEqual([0, 1, 2]);
    await Promise.all([relay.close(), top.close()]);
    front.closeAllConnections();
    front.close();
  });

  it('relay forwards redelivered Events, but not those that a replay repeats after a reconnect [B-110]', async () => {
    const port = await reservePort();
    let top = await startRelay({ port, 'local-read': 'metadata' });
    const events = buildSession(3);
    await post(top.url, events);
    const { relay, until } = await reading([top.url]);
    const lines = await stream(relay.url, { from: 'all' });
    await lines.until((all) => all.length === 3);
    await post(top.url, events.slice(0, 1));
    expect(seqs(await lines.until((all) => all.length === 4))).toEqual([0, 1, 2, 0]);
    await top.close();
    await until(/^lost the connection/);
    top = await startRelay({ port, 'local-read': 'metadata' });
    await post(top.url, events);
    await until(/^reading from upstream/, 2);
    await post(top.url, [...buildSession(1, { first: 3 }), ...events.slice(1, 2)]);
    expect(seqs(await lines.until((all) => all.length === 6))).toEqual([0, 1, 2, 0, 3, 1]);
    await Promise.all([relay.close(), top.close()]);
  });

  it('relay stores commands from its upstream without routing them, and claims no session [B-085]', async () => {
    const target = {
      role: 'both' as const,
      identity: { agent: 'a1' },
      capabilities: { control: { accepts: ['control.cancel'] } },
    };
    const top = await startRelay({ port: 0, token: TOKEN });
    await using dir = await tempDir();
    await writeFile(dir.file('token'), `${TOKEN}\n`, { mode: 0o600 });
    const { relay } = await reading([top.url], {
      token: TOKEN,
      'upstream-token-file': dir.file('token'),
    });
    const bearer = { authorization: `Bearer ${TOKEN}` };
    const lines = await stream(relay.url, { from: 'all' }, bearer);
    const handed: string[] = [];
    const below: string[] = [];
    // A client tries to claim one session at both relays. The command arrives at the upper one.
    const above = connect(top.url, {
      ...target,
      token: TOKEN,
      onCommand: ({ event }) => void handed.push(event.id),
    });
    await above.send(buildSession(1));
    await lines.until((all) => all.length === 1);
    expect(relay.stats().admitted).toBe(1);
    const rosterBelow = connect(relay.url, { token: TOKEN });
    await rosterBelow.subscribe().opened;
    expect(await rosterBelow.roster()).toEqual([]);
    const claiming = connect(relay.url, {
      ...target,
      token: TOKEN,
      onCommand: ({ event }) => void below.push(event.id),
    });
    await expect(claiming.send(buildSession(1, { first: 1 }))).rejects.toThrow('another sender');
    expect(await rosterBelow.roster()).toEqual([]);
    const sender = connect(top.url, { token: TOKEN });
    const command = buildWire({
      type: 'control.cancel',
      seq: undefined,
      source: 'aep://test/ops',
      agent: 'ops',
      id: 'cancel-1',
      data: { reason: 'x' },
    });
    await sender.command(command);
    const all = await lines.until((seen) => seen.some((line) => line.includes('cancel-1')));
    expect(all.at(-1)).toBe(command.json);
    // After a pong that follows an Event, the lower relay has finished all earlier deliveries.
    await claiming.send(buildWire({ session: 'its-own' }));
    expect([handed, below]).toEqual([['cancel-1'], []]);
    await Promise.all([above, claiming, sender, rosterBelow].map((client) => client.close()));
    await Promise.all([relay.close(), top.close()]);
  });

  it('relay starts without its upstream, logs that once, and connects later', async () => {
    const port = await reservePort();
    const watch = watchLogger();
    const relay = await startRelay(
      { port: 0, 'local-read': 'metadata', upstream: [`http://127.0.0.1:${String(port)}`] },
      { logger: watch.logger },
    );
    await watch.until(/^the upstream is not responding/);
    expect([...relay.service(UPSTREAMS)!().values()]).toEqual(['connecting']);
    expect(await post(relay.url, buildSession(1))).toBe(202);
    const top = await startRelay({ port, 'local-read': 'metadata' });
    await watch.until(/^reading from upstream/);
    expect(
      watch.messages.filter(([message]) => message.includes('is not responding')),
    ).toHaveLength(1);
    expect([...relay.service(UPSTREAMS)!().values()]).toEqual(['open']);
    await Promise.all([relay.close(), top.close()]);
  });

  it('relay uses the token for its upstream, and never logs it', async () => {
    const top = await startRelay({ port: 0, token: TOKEN });
    const watch = watchLogger();
    const without = await startRelay(
      { port: 0, 'local-read': 'metadata', upstream: [top.url], 'upstream-as-owner': false },
      { logger: watch.logger },
    );
    await watch.until(/^cannot read from this upstream/);
    expect([...without.service(UPSTREAMS)!().values()]).toEqual(['rejected']);
    expect(JSON.stringify(watch.messages)).not.toContain(TOKEN);
    const { relay, messages } = await reading([top.url], { 'upstream-token': TOKEN });
    expect(JSON.stringify(messages)).not.toContain(TOKEN);
    await Promise.all([without.close(), relay.close(), top.close()]);
  });

  it('relay carries on after the upstream has rejected it for a while', async () => {
    const port = await reservePort();
    let top = await startRelay({ port, 'local-read': 'metadata' });
    const events = buildSession(4);
    await post(top.url, events.slice(0, 3));
    const { relay, until } = await reading([top.url], { 'upstream-as-owner': false });
    const lines = await stream(relay.url, { from: 'all' });
    await lines.until((all) => all.length === 3);
    await top.close();
    await until(/^lost the connection/);
    top = await startRelay({ port, token: TOKEN });
    expect(await until(/^cannot read from this upstream/)).toMatchObject({
      reason: expect.stringMatching(/unauthorized/) as string,
    });
    await top.close();
    top = await startRelay({ port, 'local-read': 'metadata' });
    await post(top.url, events.slice(3));
    await until(/^reading from upstream/, 2);
    expect(seqs(await lines.until((all) => all.length === 4))).toEqual([0, 1, 2, 3]);
    await Promise.all([relay.close(), top.close()]);
  });

  it('relay reports Events that the upstream has dropped to connected and returning clients [B-100]', async () => {
    const port = await reservePort();
    let top = await startRelay({ port, 'local-read': 'metadata', buffer: 5 });
    await post(top.url, buildSession(4, { first: 1 }));
    const { relay, until } = await reading([top.url]);
    const live = await stream(relay.url, { from: 'all' });
    await live.until((all) => all.length === 4);
    await top.close();
    await until(/^lost the connection/);
    top = await startRelay({ port, 'local-read': 'metadata', buffer: 5 });
    await post(top.url, buildSession(20, { first: 5 }));
    expect(seqs(await live.until((all) => all.length === 10))).toEqual([
      1,
      2,
      3,
      4,
      ': replay-exhausted s1 0:20',
      20,
      21,
      22,
      23,
      24,
    ]);
    const back = await stream(relay.url, {
      from: JSON.stringify([{ session: 's1', epoch: 0, seq: 2 }]),
    });
    expect(seqs(await back.until((all) => all.length === 8))).toEqual([
      3,
      4,
      ': replay-exhausted s1 0:20',
      20,
      21,
      22,
      23,
      24,
    ]);
    await Promise.all([relay.close(), top.close()]);
  });
});

describe('relays that would form a loop', () => {
  it('relay does not read from itself', async () => {
    const port = await reservePort();
    const watch = watchLogger();
    const relay = await startRelay(
      { port, 'local-read': 'metadata', upstream: [`http://127.0.0.1:${String(port)}`] },
      { logger: watch.logger },
    );
    expect(await watch.until(/^cannot read from this upstream/)).toMatchObject({
      reason: 'it is this program itself',
    });
    await relay.close();
  });

  it('relay does not read from a chain that includes itself, and no Event arrives twice', async () => {
    const port = await reservePort();
    const last = watchLogger();
    const [a, b] = [
      await startRelay({ port, 'local-read': 'metadata' }),
      await reading([`http://127.0.0.1:${String(port)}`]),
    ];
    const c = await reading([b.relay.url]);
    // The first relay restarts and reads from the last. The others see a new process, so no relay
    // finds itself in the chain yet.
    await a.close();
    await b.until(/^lost the connection/);
    const closing = await startRelay(
      { port, 'local-read': 'metadata', upstream: [c.relay.url] },
      { logger: last.logger },
    );
    const refused = await Promise.race(
      [last, b, c].map((each) => each.until(/^cannot read from this upstream/)),
    );
    expect(refused).toMatchObject({
      reason: expect.stringMatching(/^the link would create a loop/) as string,
    });
    const lines = await stream(closing.url, { from: 'all' });
    await post(closing.url, buildSession(1));
    await lines.until((all) => all.length === 1);
    await post(c.relay.url, buildSession(1, { first: 1 }));
    await post(closing.url, buildSession(1, { first: 2 }));
    await lines.until((all) => all.some((line) => line.includes('"seq":2')));
    for (const { relay } of [{ relay: closing }, b, c]) expect(relay.stats().duplicates).toBe(0);
    await Promise.all([closing.close(), c.relay.close(), b.relay.close()]);
  });

  it.each([2, 3])('relays detect a loop of %s that start at the same time', async (count) => {
    const ports = await Promise.all(Array.from({ length: count }, reservePort));
    const watches = ports.map(() => watchLogger());
    const relays = await Promise.all(
      ports.map((port, index) =>
        startRelay(
          {
            port,
            'local-read': 'metadata',
            upstream: [`http://127.0.0.1:${String(ports[(index + 1) % count])}`],
          },
          { logger: watches[index]!.logger },
        ),
      ),
    );
    const refused = await Promise.race(
      watches.map((watch) => watch.until(/^cannot read from this upstream/)),
    );
    expect(refused).toMatchObject({
      reason: expect.stringMatching(/^the link would create a loop/) as string,
    });
    await Promise.all(relays.map((relay) => relay.close()));
  });
});

describe('relay with an unusable upstream', () => {
  const capabilities = (chain: unknown): object => ({ experimental: { ['aepkit.chain']: chain } });
  it.each([
    [
      'speaks another version',
      () => ({ aep: ['9.9'], endpoints: { stream: '/stream' } }),
      /speaks AEP 9\.9/,
    ],
    [
      'sends its consumers to another host',
      () => ({ aep: ['0.1'], endpoints: { stream: 'http://127.0.0.1:9/stream' } }),
      /another address, http:\/\/127\.0\.0\.1:9/,
    ],
    [
      'sends them to another host over WebSocket',
      () => ({ aep: ['0.1'], endpoints: { socket: 'ws://127.0.0.1:9/socket' } }),
      /another address/,
    ],
    [
      'states a place that cannot be read',
      () => ({
        aep: ['0.1'],
        endpoints: { stream: '/stream' },
        capabilities: capabilities({ id: 7 }),
      }),
      /list of upstreams is malformed/,
    ],
    [
      'offers nothing to read',
      () => ({ aep: ['0.1'], endpoints: { events: '/events' } }),
      /neither a WebSocket nor a stream/,
    ],
    [
      'has no such stream',
      () => ({ aep: ['0.1'], endpoints: { stream: '/stream' } }),
      /it rejects/,
    ],
  ])('relay logs the reason if the upstream %s', async (_, document, reason) => {
    const { url, server } = await stub(document);
    const watch = watchLogger();
    const relay = await startRelay(
      { port: 0, 'local-read': 'metadata', upstream: [url] },
      { logger: watch.logger },
    );
    const said = await watch.until(/^cannot read from this upstream/);
    expect(said).toMatchObject({
      upstream: `${url}/`,
      reason: expect.stringMatching(reason) as string,
    });
    await relay.close();
    server.close();
  });
});

it('a relay beyond a watermark stops although Events of its upstream wait', async () => {
  const upstream = await startRelay({ port: 0, 'local-read': 'metadata' });
  await post(upstream.url, buildSession(1));
  const relay = await startRelay({
    port: 0,
    'local-read': 'metadata',
    upstream: [upstream.url],
    'max-memory-mb': 1,
  });
  const readMetrics = async () => (await fetch(`${relay.url}/metrics`)).text();
  await expect.poll(readMetrics).toMatch(/"rejected"\} [1-9]/);
  expect(await readMetrics()).toContain('aep_upstreams{state="open"} 1');
  await expect(relay.close()).resolves.toBeUndefined();
  await upstream.close();
});

it('a consumer that stops after each Event of its first replay gets each one once', async () => {
  const relay = await startRelay({ port: 0, 'local-read': 'metadata' });
  onTestFinished(() => relay.close());
  const [first, late, third] = buildSession(3) as [WireEvent, WireEvent, WireEvent];
  const events = [first, third, late];
  await post(relay.url, events);
  const saved: SavedPosition[] = [];
  let cursor: string | undefined;
  const positions: PositionStore = {
    load: () => saved,
    save: (changed) => void saved.push(...changed),
    loadCursor: () => cursor,
    saveCursor: (text) => void (cursor = text),
  };
  await using client = connect(relay.url);
  const ids = [];
  while (ids.length < events.length) {
    const subscription = client.subscribe({ from: 'all', positions });
    for await (const { id } of subscription) {
      ids.push(id);
      subscription.close();
    }
  }
  expect(ids).toEqual(events.map(({ event }) => event.id));
});
