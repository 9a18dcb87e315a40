// Both clients have the same shape, so each test runs with both.
import { once } from 'node:events';
import { type AddressInfo, connect as connectTcp, createServer, type Socket } from 'node:net';

import { type Client, connect as connectWs, type SubscriptionStatus } from '@aepkit/client';
import { connect as connectHttp } from '@aepkit/client/http';
import { buildEvent } from '@aepkit/testkit';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';

import { startRelay } from '../src/index.js';

let relay: Awaited<ReturnType<typeof startRelay>>;

beforeAll(async () => {
  relay = await startRelay({ port: 0, 'local-read': 'metadata' });
});

afterAll(() => relay.close());

/** Starts a proxy before the relay. `cut` breaks all its connections. */
async function startProxy(): Promise<{ url: string; cut: () => void }> {
  const sockets: Socket[] = [];
  const server = createServer((client) => {
    const upstream = connectTcp(Number(new URL(relay.url).port), '127.0.0.1');
    for (const socket of [client, upstream]) sockets.push(socket.on('error', () => undefined));
    client.pipe(upstream).pipe(client);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const cut = (): void => {
    for (const socket of sockets) socket.destroy();
  };
  onTestFinished(() => {
    cut();
    server.close();
  });
  return { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`, cut };
}

describe.each([
  ['WebSocket', connectWs],
  ['HTTP', connectHttp],
])('the client over %s', (agent, connect: (url: string, options?: object) => Client) => {
  const event = (session: string, seq: number) =>
    buildEvent({
      id: `${session}-${seq}`,
      agent,
      source: `x:${agent}`,
      session: agent + session,
      seq,
    });

  it('a live subscription gets what it missed in a break, but no Event from before its start', async () => {
    const proxy = await startProxy();
    await using sender = connect(relay.url);
    await using client = connect(proxy.url, { minBackoffMs: 1 });
    await sender.send([event('old', 0), event('new', 0)]);
    const statuses: SubscriptionStatus[] = [];
    const subscription = client.subscribe({
      filter: { agent },
      onStatus: (each) => statuses.push(each),
    });
    await subscription.opened;
    await sender.send(event('new', 1));

    const ids: string[] = [];
    for await (const { id } of subscription) {
      ids.push(id);
      if (id === 'new-2') break;
      proxy.cut();
      await sender.send(event('new', 2));
    }
    expect(ids).toEqual(['new-1', 'new-2']);
    expect(statuses).not.toContainEqual(expect.objectContaining({ type: 'gap' }));
  });

  it('a reader without a token is told that text is withheld', async () => {
    await using client = connect(relay.url);
    const items = client.subscribe().items();
    expect((await items.next()).value).toMatchObject({ type: 'open' });
    expect((await items.next()).value).toEqual({ type: 'withheld' });
  });

  it('a signal ends a subscription, or the whole client', async () => {
    const [ofClient, ofSubscription] = [new AbortController(), new AbortController()];
    const client = connect(relay.url, { signal: ofClient.signal });
    const filter = { agent: 'nobody' };
    const first = Array.fromAsync(client.subscribe({ filter, signal: ofSubscription.signal }));
    const second = client.subscribe({ filter });
    ofSubscription.abort();
    expect(await first).toEqual([]);
    expect(await second.opened).toBe(true);

    ofClient.abort();
    expect(await Array.fromAsync(second)).toEqual([]);
    await expect(client.send(event('late', 0))).rejects.toMatchObject({ code: 'closed' });
  });

  it('a wrong path is an error that names the base URL as the remedy', async () => {
    await using client = connect(`${relay.url}/api/v1`);
    const error = { code: 'not-found', message: expect.stringContaining('base URL') as string };
    await expect(client.send(event('lost', 0))).rejects.toMatchObject(error);
    await expect(Array.fromAsync(client.subscribe())).rejects.toMatchObject(error);
  });
});
