// Plain clients that know nothing of AEP's errors, and keep sending the same bad message.
import { on, once } from 'node:events';

import { buildWire, watchLogger } from '@aepkit/testkit';
import { expect, it, onTestFinished } from 'vitest';

import { createServer } from '../src/index.js';

const token = 'a-token-of-the-tests';
const good = (id: string): string => buildWire({ id, agent: 'mine', session: id }).json;

const BAD = [
  ['not JSON', '{"private'],
  ['not an Event', '{"aep":"0.1","id":"private","type":"a.b"}'],
  ['too large', buildWire({ agent: 'mine', data: { private: 'x'.repeat(2000) } }).json],
  ["another agent's", buildWire({ agent: 'private', session: 'other' }).json],
];

async function start() {
  const { logger, messages } = watchLogger();
  const stored: string[] = [];
  const aep = createServer({
    tokens: [{ name: 'mine', token, scopes: ['emit'], only: { agent: ['mine'] } }],
    maxEventBytes: 1000,
    onEvent: ({ id }) => stored.push(id),
    logger,
  });
  onTestFinished(aep.close);
  function expectOneWarning(binding: string): void {
    expect(messages).toMatchObject([['a request was rejected', { binding }]]);
    expect(JSON.stringify(messages)).not.toContain('private');
  }
  return { url: await aep.listen(0), stored, expectOneWarning };
}

async function openSocket(url: string): Promise<WebSocket> {
  const socket = new WebSocket(`${url}/socket?access_token=${token}`);
  await once(socket, 'open');
  socket.send('{"type":"hello","versions":["0.1"],"role":"emitter","identity":{"agent":"mine"}}');
  await once(socket, 'message');
  return socket;
}

it.each(BAD)(
  'a POST that is %s gets a status that nobody retries, and is logged',
  async (_, bad) => {
    const { url, stored, expectOneWarning } = await start();
    const headers = {
      authorization: `Bearer ${token}`,
      'aep-version': '0.1',
      'content-type': 'application/json',
    };
    const post = async (body: string) =>
      (await fetch(`${url}/events`, { method: 'POST', headers, body })).status;
    for (const id of ['a', 'b']) {
      expect([400, 403, 413]).toContain(await post(bad));
      await post(good(id));
    }
    expect(stored).toEqual(['a', 'b']);
    expectOneWarning('http');
  },
);

it.each(BAD)('a WebSocket message that is %s costs no other, and is logged', async (_, bad) => {
  const { url, stored, expectOneWarning } = await start();
  const socket = await openSocket(url);
  const responses = on(socket, 'message') as AsyncIterable<[MessageEvent]>;
  for (const text of [good('a'), bad, good('b'), bad, good('c'), '{"type":"ping"}']) {
    socket.send(text);
  }
  const types: string[] = [];
  for await (const [{ data }] of responses) {
    if (types.push((JSON.parse(String(data)) as { type: string }).type) === 3) break;
  }
  expect(types).toEqual(['error', 'error', 'pong']);
  expect(stored).toEqual(['a', 'b', 'c']);
  expectOneWarning('websocket');
});

it('a WebSocket message beyond all limits gets the close code 1009, and is logged', async () => {
  const { url, expectOneWarning } = await start();
  const socket = await openSocket(url);
  socket.send('x'.repeat(5_000_000));
  expect(await once(socket, 'close')).toMatchObject([{ code: 1009 }]);
  expectOneWarning('websocket');
});
