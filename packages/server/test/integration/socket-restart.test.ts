import { fileURLToPath } from 'node:url';

import { connect, type SocketClient, type SocketItem } from '@aepkit/client';
import { buildWire, cuttingProxy, type Launched, launchNode, tempDir, tick } from '@aepkit/testkit';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';

/** Connects as in a browser: with the WebSocket of the platform, and the token in the URL. */
const connectAsPage: typeof connect = (url, options) =>
  connect(url, { ...options, webSocket: WebSocket, tokenIn: 'query' });

const TOKEN = 'a-token-of-the-test-0123456789abcdef';
const PROGRAM = fileURLToPath(new URL('../socket-server-program.mjs', import.meta.url));
const fast = { token: TOKEN, minBackoffMs: 5, maxBackoffMs: 20, maxAttempts: Infinity };

async function start(
  folder: string,
): Promise<{ readonly server: Launched; readonly port: number }> {
  const server = launchNode(PROGRAM, { args: [folder, '0'] });
  const [, listening] = await server.output(/^listening ([0-9]+)$/m);
  return { server, port: Number(listening) };
}

/** Resolves when the condition is true, which is checked after each item. */
function reader(client: SocketClient, options: Parameters<SocketClient['subscribe']>[0]) {
  const ids: string[] = [];
  let look = (): void => undefined;
  const subscription = client.subscribe(options);
  const done = (async () => {
    for await (const item of subscription.items()) {
      if (item.type === 'event') ids.push(item.event.id);
      look();
    }
  })();
  const until = (condition: () => boolean): Promise<void> =>
    new Promise((resolve) => {
      look = () => {
        if (condition()) resolve();
      };
      look();
    });
  return { ids, done, until, subscription };
}

const expected = (session: string, count: number): string[] =>
  Array.from({ length: count }, (_, seq) => `${session}-${String(seq)}`);

describe('connection that is cut repeatedly', () => {
  let server: Launched;
  let port: number;
  let folder: Awaited<ReturnType<typeof tempDir>>;
  beforeAll(async () => {
    folder = await tempDir();
    ({ server, port } = await start(folder.path));
  });
  afterAll(async () => {
    await server.stop('SIGKILL');
    await folder.remove();
  });

  it('consumer resumes after a restart with its stored positions', async () => {
    const url = `ws://127.0.0.1:${String(port)}/socket`;
    const emitter = connect(url, { ...fast, role: 'emitter', identity: { agent: 'a1' } });
    await emitter.send(
      Array.from({ length: 500 }, (_, seq) =>
        buildWire({ session: 'p', source: 'x:p', id: `p-${String(seq)}`, seq, severity: 'notice' }),
      ),
    );
    const saved = new Map<
      string,
      { source: string; session: string; epoch: number; seq: number }
    >();
    const store = {
      load: () => [...saved.values()],
      save: (changed: readonly { source: string; session: string; epoch: number; seq: number }[]) =>
        changed.forEach((each) => saved.set(each.source, each)),
    };
    const ids: string[] = [];
    while (ids.length < 500) {
      const consumer = connect(url, fast);
      const before = ids.length;
      for await (const item of consumer
        .subscribe({
          filter: { session: ['p'] },
          from: 'all',
          positions: store,
        })
        .items()) {
        if (item.type === 'event') ids.push(item.event.id);
        if (ids.length === before + 120 || ids.length === 500) break;
      }
      await consumer.close();
      // The last Event of each round was not processed, so it arrives again.
      if (ids.length < 500) expect(ids.pop()).toBeDefined();
    }
    expect(ids).toEqual(expected('p', 500));
    await emitter.close();
  });

  it('slow reader costs limited memory, and misses nothing later', async () => {
    const url = `ws://127.0.0.1:${String(port)}/socket`;
    const emitter = connect(url, { ...fast, role: 'emitter', identity: { agent: 'a1' } });
    const consumer = connect(url, { ...fast, maxReceivedBytes: 50_000 });
    const native = connectAsPage(url, { ...fast, maxReceivedBytes: 50_000 });
    const asleep = [
      consumer.subscribe({ filter: { session: ['q'] } }),
      native.subscribe({ filter: { session: ['q'] } }),
    ];
    await Promise.all(asleep.map(({ opened }) => opened));
    const text = 'x'.repeat(2_000);
    for (let first = 0; first < 1_000; first += 100) {
      await emitter.send(
        Array.from({ length: 100 }, (_, index) =>
          buildWire({
            session: 'q',
            source: 'x:q',
            id: `q-${String(first + index)}`,
            seq: first + index,
            severity: 'notice',
            data: { text },
          }),
        ),
      );
    }
    await tick();
    for (const each of [consumer, native]) expect(each.stats().events).toBeLessThan(150);
    for (const subscription of asleep) {
      const ids: string[] = [];
      for await (const item of subscription.items()) {
        if (item.type === 'event') ids.push(item.event.id);
        if (item.type === 'gap') expect(item).toBeUndefined();
        if (ids.length === 1_000) break;
      }
      expect(ids).toEqual(expected('q', 1_000));
    }
    await Promise.all([emitter.close(), consumer.close(), native.close()]);
  });

  it('client sends and resumes correctly over a proxy that cuts connections', async () => {
    const proxy = await cuttingProxy(port, '"seq":', 17);
    const url = `ws://127.0.0.1:${String(proxy.port)}/socket`;
    const emitter = connect(url, {
      ...fast,
      role: 'emitter',
      identity: { agent: 'a1' },
      maxUnconfirmedBytes: 5_000,
    });
    const consumer = connectAsPage(url, fast);
    const read = reader(consumer, { filter: { session: ['r'] }, from: 'all' });
    const sending = Promise.all(
      Array.from({ length: 100 }, (_, seq) =>
        emitter.send([
          buildWire({
            session: 'r',
            source: 'x:r',
            id: `r-${String(seq)}`,
            seq,
            severity: 'notice',
          }),
        ]),
      ),
    );
    await sending;
    await read.until(() => read.ids.length >= 100);
    expect(read.ids).toEqual(expected('r', 100));
    expect(proxy.cuts()).toBeGreaterThan(3);
    await Promise.all([emitter.close(), consumer.close()]);
    await proxy.close();
  });

  it('client with a wrong token is rejected immediately, and never shows the token', async () => {
    const wrong = 'not-the-token-0123456789';
    const client = connect(`ws://127.0.0.1:${String(port)}/socket`, { token: wrong });
    const items: SocketItem[] = [];
    for await (const item of client.subscribe().items()) items.push(item);
    expect(items).toMatchObject([{ type: 'rejected', code: 'unauthorized', status: 401 }]);
    expect(JSON.stringify(items)).not.toContain(wrong);
    await client.close();
  });
});
