import { once } from 'node:events';
import { connect } from 'node:net';

import { buildWire } from '@aepkit/testkit';
import { describe, expect, it, onTestFinished, vi } from 'vitest';

import { IgnoredList } from '../src/ignored.js';
import { httpPlugin } from '../src/index.js';
import { startPlugins } from '../src/testing.js';

const DAY_MS = 86_400_000;
const LINE = { sender: 'ann', unit: 'line', reason: 'skipped' };

describe('IgnoredList', () => {
  it('adds up the same kind, keeps the latest example, and forgets it after a quiet day', () => {
    onTestFinished(() => void vi.useRealTimers());
    const ignored = new IgnoredList();
    vi.setSystemTime(0);
    ignored.add({ ...LINE, example: 'first', count: 2 });
    ignored.add({ ...LINE, unit: 'span', count: 0 });
    vi.setSystemTime(DAY_MS - 1);
    ignored.add({ ...LINE, example: 'x'.repeat(1000) });
    expect(ignored.list()).toMatchObject([{ count: 3, example: 'x'.repeat(200) }]);

    vi.setSystemTime(2 * DAY_MS);
    expect(ignored.list()).toEqual([]);
    ignored.add(LINE);
    expect(ignored.list()).toMatchObject([{ count: 1 }]);
  });

  it('a sender with many names is still counted, and pushes nobody else out', () => {
    const ignored = new IgnoredList();
    ignored.add(LINE);
    for (let n = 0; n < 1000; n += 1) ignored.add({ ...LINE, sender: 'eve', origin: `bot-${n}` });
    expect(ignored.list()).toHaveLength(22);
    expect(ignored.list().reduce((sum, { count }) => sum + count, 0)).toBe(1001);
    expect(ignored.list().filter(({ sender }) => sender === 'ann')).toHaveLength(1);
  });
});

describe('an endpoint', () => {
  const headers = { 'aep-version': '0.1', 'user-agent': 'shop-bot/1.2 (private)' };
  const laptop = { name: 'laptop', scopes: ['emit' as const] };

  it('lists rejected deliveries by sender, and no other errors', async () => {
    await using endpoint = await startPlugins([httpPlugin]);
    await endpoint.call('POST /events', { as: laptop, headers, body: buildWire().json });
    await endpoint.call('GET /nothing');
    await endpoint.call('GET /stream?filter=x');
    await endpoint.call('POST /reload', { as: laptop });
    await endpoint.call('POST /events', { as: laptop, headers, body: { text: 'private' } });
    await endpoint.call('POST /events', { as: 'anonymous', headers, body: buildWire().json });
    await endpoint.call('POST /v2/a-long-and-private-key?private', { headers, body: {} });

    const list = () =>
      endpoint.host.ignored.list().toSorted((a, b) => a.reason.localeCompare(b.reason));
    await expect.poll(list).toMatchObject([
      { sender: 'laptop', origin: 'shop-bot at 127.0.0.1', reason: 'rejected: 400 Bad Request' },
      { sender: 'unknown', example: 'POST /events', reason: 'rejected: 401 Unauthorized' },
      { sender: 'unknown', example: 'POST /v2/…', reason: 'rejected: 404 Not Found' },
    ]);
    expect(JSON.stringify(list())).not.toContain('private');
  });

  it('lists a rejected WebSocket message under its sender', async () => {
    await using endpoint = await startPlugins([httpPlugin]);
    const { authorization = '' } = await endpoint.authorize(laptop);
    const token = authorization.slice('Bearer '.length);
    const socket = new WebSocket(`ws://127.0.0.1:${endpoint.port}/socket?access_token=${token}`);
    onTestFinished(() => socket.close());
    await once(socket, 'open');
    const identity = { agent: 'a1' };
    socket.send(JSON.stringify({ type: 'hello', versions: ['0.1'], role: 'emitter', identity }));
    socket.send('{"aep":"0.1"}');
    await expect
      .poll(() => endpoint.host.ignored.list())
      .toMatchObject([
        { sender: 'laptop', origin: 'websocket', reason: 'rejected: invalid-message' },
      ]);
  });

  it('says what to do about a sender that speaks gRPC', async () => {
    await using endpoint = await startPlugins([]);
    const socket = connect(endpoint.port, '127.0.0.1').end('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n');
    await once(socket.resume(), 'close');
    expect(endpoint.host.ignored.list()).toMatchObject([
      { origin: '127.0.0.1', remedy: expect.stringContaining('http/protobuf') },
    ]);
  });
});
