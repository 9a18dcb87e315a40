// The official emitters never resend, so whatever we refuse or drop is lost.
import { once } from 'node:events';
import { type IncomingMessage, request } from 'node:http';

import { type EventLog, memoryLog } from '@aepkit/hub';
import { buildWire, FROM_LOOPBACK, watchLogger } from '@aepkit/testkit';
import { expect, it, onTestFinished, vi } from 'vitest';

import { createServer } from '../src/index.js';

const token = 'a-token-of-the-tests';
const headers = {
  authorization: `Bearer ${token}`,
  'aep-version': '0.1',
  'content-type': 'application/x-ndjson',
};

async function start(events: EventLog = memoryLog()) {
  const { logger, messages } = watchLogger();
  const tokens = [
    { name: 'builder', token, scopes: ['emit', 'observe'] as const },
    { name: 'reader', token: `read-${token}`, scopes: ['observe'] as const },
  ];
  const aep = createServer({ tokens, events, logger });
  onTestFinished(aep.close);
  const stored: string[] = [];
  events.onCommit((batch) => stored.push(...batch.events.map(({ json }) => json)));
  return { aep, url: await aep.listen(0), stored, messages };
}

async function openSocket(url: string, role = 'emitter'): Promise<WebSocket> {
  const socket = new WebSocket(`${url}/socket?access_token=${token}`);
  await once(socket, 'open');
  socket.send(JSON.stringify({ type: 'hello', versions: ['0.1'], role, identity: { agent: 'a' } }));
  await once(socket, 'message');
  return socket;
}

it('half an emoji in data is stored unchanged, with the rest of its batch', async () => {
  const { url, stored } = await start();
  const texts = ['whole', 'Ship it 🚀'.slice(0, 9)].map(
    (text) => buildWire({ data: { text } }).json,
  );
  await fetch(`${url}/events`, { method: 'POST', headers, body: texts.join('\n') });
  expect(stored).toEqual(texts);
});

it.each([
  ['emitter', false],
  ['emitter', true],
  ['both', true],
])('a stop stores what a peer (%s, durable: %s) sent before our goodbye', async (role, durable) => {
  const { aep, url, stored } = await start({ ...memoryLog(), durable });
  const socket = await openSocket(url, role);
  const closed = aep.close();
  // The goodbye is written without any I/O, so the peer can't have read it yet.
  while (aep.hub.stats().connections > 0) await Promise.resolve();
  // More than one batch, so some are still queued when the socket closes.
  const texts = Array.from({ length: 1100 }, (_, seq) => buildWire({ seq }).json);
  for (const text of texts) socket.send(text);
  await closed;
  expect(stored).toEqual(texts);
});

it('a stop waits for a body in flight, and consumers still get its Event', async () => {
  const { aep, url } = await start();
  const stream = await fetch(`${url}/stream`, { headers });
  const hold = vi.spyOn(aep.hub, 'hold');
  const outgoing = request(`${url}/events`, { method: 'POST', headers, agent: false });
  outgoing.flushHeaders();
  await vi.waitFor(() => expect(hold).toHaveBeenCalled());
  const closed = aep.close();
  const { json, event } = buildWire();
  const [response] = (await once(outgoing.end(json), 'response')) as [IncomingMessage];
  expect(response.resume().statusCode).toBe(202);
  expect(await stream.text()).toContain(event.id);
  await closed;
  const late = new Request(`${url}/events`, { method: 'POST', headers, body: json });
  expect((await aep.fetch(late, FROM_LOOPBACK)).status).toBe(503);
});

it('the warning for a refused Event names the token and the attribute, but no content', async () => {
  const { url, messages } = await start();
  const { json } = buildWire({ data: { private: 1 } });
  const body = json.replace('"private":1', '"private":1,"private":2');
  await fetch(`${url}/events`, { method: 'POST', headers, body });
  const socket = await openSocket(url);
  socket.send(json.replace(/"source":"/, '$&private '));
  await once(socket, 'message');
  expect(messages.map(([, info]) => info)).toMatchObject([
    { binding: 'http', caller: 'builder', code: 'duplicate-member', attribute: 'data' },
    { binding: 'websocket', caller: 'builder', code: 'invalid-attribute', attribute: 'source' },
  ]);
  expect(JSON.stringify(messages)).not.toContain('private');
});

it('the warning for a refused caller names its token, or else its address', async () => {
  const { url, messages } = await start();
  for (const key of [`read-${token}`, `unknown-${token}`]) {
    const authorization = `Bearer ${key}`;
    await fetch(`${url}/events`, { method: 'POST', headers: { ...headers, authorization } });
  }
  expect(messages.map(([, info]) => info)).toMatchObject([
    { status: 403, caller: 'reader' },
    { status: 401, caller: '127.0.0.1' },
  ]);
});
