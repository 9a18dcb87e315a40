import { once } from 'node:events';
import { connect } from 'node:net';

import { connectionInfo } from '@aepkit/binding';
import { connect as connectWeida } from '@aepkit/binding-weida/client';
import { weidaPlugin } from '@aepkit/binding-weida/plugin';
import { buildEvent, buildWire, tempDir } from '@aepkit/testkit';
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
    expect(ignored.list()).toMatchObject([{ count: 3, example: 'x'.repeat(300) }]);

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

  it('a noisy program loses its own oldest entries, and not those of its sender’s other programs', () => {
    const ignored = new IgnoredList();
    ignored.add({ ...LINE, origin: 'quiet' });
    for (let n = 0; n < 100; n += 1) ignored.add({ ...LINE, origin: 'noisy', remedy: `Fix ${n}` });
    expect(ignored.list().map(({ origin }) => origin)).toContain('quiet');
    expect(ignored.list().map(({ remedy }) => remedy)).toContain('Fix 99');
  });
});

describe('an endpoint', () => {
  const headers = { 'aep-version': '0.1', 'user-agent': 'shop-bot/1.2 (private)' };
  const laptop = { name: 'laptop', scopes: ['emit' as const] };

  const hello = { type: 'hello', versions: ['0.1'], role: 'emitter', identity: { agent: 'a1' } };
  const badTime = JSON.stringify({ ...buildEvent(), time: 'private' });
  const TIME_RULE = '$.time: must be an RFC 3339 date-time with a time zone (AEP-0001 §5.1)';
  const secretTwice = buildWire({ data: { private: 1 } }).json.replace('"private":1', '$&,$&');

  it('lists each rejected POST once, with its sender and rule, and without content', async () => {
    await using endpoint = await startPlugins([httpPlugin]);
    const post = (body: string, more = {}, as: typeof laptop | 'anonymous' = laptop) =>
      endpoint.call('POST /events', { as, body, headers: { ...headers, ...more } });
    await post(buildWire().json);
    await endpoint.call('GET /nothing');
    await endpoint.call('POST /reload', { as: laptop });
    await post(badTime);
    await post(`${buildWire().json}\n${badTime}`, { 'content-type': 'application/x-ndjson' });
    await post(secretTwice);
    await post('{}', { 'aep-version': 'private' });
    await post('{}', {}, 'anonymous');
    await post(buildWire({ seq: 1 }).json, {}, { ...laptop, name: 'other' });
    await endpoint.call('POST /events', { as: { name: 'reader', scopes: ['observe'] }, body: {} });
    await endpoint.call('POST /v2/a-long-and-private-key?private', { headers, body: {} });

    const list = () =>
      endpoint.host.ignored.list().toSorted((a, b) => a.reason.localeCompare(b.reason));
    const origin = 'shop-bot at 127.0.0.1 over http';
    await expect.poll(list).toMatchObject([
      { sender: 'unknown', example: 'POST /v2/…', reason: 'rejected: 404 Not Found' },
      { sender: 'laptop', remedy: '$.data…: the member occurs twice (AEP-0001 §5)' },
      { reason: 'rejected: insufficient-scope', origin: 'reader at 127.0.0.1 over http' },
      { sender: 'laptop', origin, count: 2, remedy: TIME_RULE },
      { sender: 'unknown', origin, reason: 'rejected: missing-token' },
      { sender: 'other', reason: 'rejected: session-taken' },
      { sender: 'laptop', remedy: expect.stringContaining('send AEP-Version: 0.1') },
    ]);
    expect(JSON.stringify(list())).not.toContain('private');
  });

  it('cuts a name that could be a secret out of a refused Event or filter', async () => {
    await using endpoint = await startPlugins([httpPlugin]);
    const name = 'a-key-that-is-long-and-private';
    const body = JSON.stringify({ ...buildEvent(), [name]: 1 });
    await endpoint.call('POST /events', { as: laptop, headers, body });
    await endpoint.call(`GET /stream?filter={"${name}":1}`, { as: 'owner' });
    expect(endpoint.host.ignored.list()).toHaveLength(2);
    expect(JSON.stringify(endpoint.host.ignored.list())).toContain('filter: $…: ');
    expect(JSON.stringify(endpoint.host.ignored.list())).not.toContain('private');
  });

  it.each([
    ['an invalid Event', '/socket', [hello, badTime], TIME_RULE],
    ['a name in data', '/socket', [hello, secretTwice], '$.data…: the member occurs twice'],
    ['a type without a dot', '/socket', [hello, { type: 'private' }], '$.type: names no frame'],
    ['an Event before the hello', '/socket', [badTime], 'Start with {"type":"hello"'],
    ['an invalid hello', '/socket', [{ ...hello, role: 'private' }], '$.role: expected emitter'],
    ['the wrong path', '/events', [], 'Connect to /socket'],
  ])('explains %s on a WebSocket', async (_what, path, messages, remedy) => {
    await using endpoint = await startPlugins([httpPlugin]);
    const { authorization = '' } = await endpoint.authorize(laptop);
    const token = authorization.slice('Bearer '.length);
    const socket = new WebSocket(`ws://127.0.0.1:${endpoint.port}${path}?access_token=${token}`);
    onTestFinished(() => socket.close());
    socket.onopen = () => {
      for (const each of messages) {
        socket.send(typeof each === 'string' ? each : JSON.stringify(each));
      }
    };
    const list = () => endpoint.host.ignored.list();
    await expect.poll(list).toMatchObject([{ remedy: expect.stringContaining(remedy) }]);
    expect(JSON.stringify(list())).not.toMatch(new RegExp(`private|${token}`));
    if (messages[0] !== hello) return;
    expect(list()).toMatchObject([{ sender: 'laptop', origin: 'a1 at 127.0.0.1 over websocket' }]);
  });

  it('lists what weida rejects', async () => {
    await using dir = await tempDir();
    const settings = { weida: [dir.file('aep.sock')] };
    await using endpoint = await startPlugins([weidaPlugin], { settings });
    await using client = connectWeida(dir.file('aep.sock'));
    await expect(client.send([buildWire({ session: 'x'.repeat(3000) })])).rejects.toThrow();
    expect(endpoint.host.ignored.list()).toMatchObject([
      {
        origin: expect.stringMatching(/^uid \d+ over weida$/),
        remedy: expect.stringContaining('session is longer'),
      },
    ]);
  });

  it('lists what any other binding passes to reject', async () => {
    await using endpoint = await startPlugins([]);
    const { backend, ignored } = endpoint.host;
    const { authorization = '' } = await endpoint.authorize(laptop);
    const token = authorization.slice('Bearer '.length);
    const request = connectionInfo({ token, remoteAddress: '127.0.0.1', encrypted: false });
    const caller = await backend.admit(request, 'emit');
    await caller
      .ingest(Buffer.from(badTime))
      .catch((error: unknown) => backend.reject('tcp', error, caller));
    expect(ignored.list()).toMatchObject([
      { sender: 'laptop', origin: '127.0.0.1 over tcp', remedy: TIME_RULE },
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
