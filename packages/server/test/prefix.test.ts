import { connect as connectSocket } from '@aepkit/client';
import { connect as connectHttp } from '@aepkit/client/http';
import type { PositionStore } from '@aepkit/client/resume';
import { buildWire } from '@aepkit/testkit';
import { describe, expect, it, onTestFinished, vi } from 'vitest';

import { createServer } from '../src/index.js';

const token = 'a-token-of-the-tests';

async function start() {
  const aep = createServer({ tokens: [{ name: 'app', token, scopes: ['emit', 'observe'] }] });
  onTestFinished(aep.close);
  const url = await aep.listen(0);
  const sender = connectHttp(url, { token });
  const send = (...sessions: string[]) =>
    sender.send(sessions.map((session) => buildWire({ id: session, session, seq: 1 })));
  return { hub: aep.hub, url, send };
}

/** Makes the server ignore prefixes, as one without the extension does. Returns those it got. */
function watchPrefixes({ hub }: Awaited<ReturnType<typeof start>>, isIgnored: boolean): unknown[] {
  const received: unknown[] = [];
  const connect = hub.connect.bind(hub);
  vi.spyOn(hub, 'connect').mockImplementation((options) => {
    const connection = connect(options);
    const subscribe = connection.subscribe.bind(connection);
    connection.subscribe = (request) => {
      received.push(request.prefixes);
      return subscribe(isIgnored ? { ...request, prefixes: undefined } : request);
    };
    return connection;
  });
  return received;
}

describe.each([
  ['WebSocket', connectSocket],
  ['SSE', connectHttp],
])('over %s', (_, connect) => {
  it.each([false, true])(
    'a prefix selects stored, live and missed sessions (ignored by the server: %s)',
    async (isIgnored) => {
      const server = await start();
      const received = watchPrefixes(server, isIgnored);
      await using client = connect(server.url, { token });
      let cursor: string | undefined;
      const positions: PositionStore = {
        load: () => [],
        save: () => undefined,
        loadCursor: () => cursor,
        saveCursor: (saved) => void (cursor = saved),
      };
      async function read(...live: string[]) {
        const sessions = [];
        const subscription = client.subscribe({ prefix: 'cust-7/', from: 'all', positions });
        await subscription.opened;
        await server.send(...live);
        for await (const { session } of subscription) {
          sessions.push(session);
          if (session === live.at(-1)) subscription.close();
        }
        return sessions;
      }

      await server.send('cust-70/a', 'cust-7/a');
      expect(await read('cust-70/b', 'cust-7/b')).toEqual(['cust-7/a', 'cust-7/b']);
      await server.send('cust-7/c', 'cust-70/c');
      expect(await read('cust-7/d')).toEqual(['cust-7/c', 'cust-7/d']);
      expect(received).toEqual([['cust-7/'], ['cust-7/']]);
    },
  );

  it('an empty prefix is refused instead of matching every session', async () => {
    await using client = connect('http://127.0.0.1:1');
    expect(() => client.subscribe({ prefix: '' })).toThrow(/^prefix must be/);
    expect(() => client.subscribe({ prefix: [] })).toThrow(/^prefix must be/);
  });
});

it('a replay by prefix needs no from, even if the server ignores the prefix', async () => {
  const server = await start();
  watchPrefixes(server, true);
  await server.send('a/1', 'b/1', 'c/1');
  const replay = connectHttp(server.url, { token }).subscribe({ prefix: ['a', 'c'], live: false });
  const sessions = [];
  for await (const { session } of replay) sessions.push(session);
  expect(sessions).toEqual(['a/1', 'c/1']);
});

it.each(['', 'cust-7', 'null'])('a stream refuses the prefixes %j', async (text) => {
  const { url } = await start();
  const response = await fetch(`${url}/stream?aepkit.prefixes=${text}&access_token=${token}`);
  expect(response.status).toBe(400);
});
