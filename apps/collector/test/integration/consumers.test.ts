import { type Client, connect as connectSocket } from '@aepkit/client';
import { connect } from '@aepkit/client/http';
import { addToChecksum, EMPTY_CHECKSUM } from '@aepkit/client/internal';
import { startRelay } from '@aepkit/relay';
import { buildWire } from '@aepkit/testkit';
import { describe, expect, it, vi } from 'vitest';

import { controlDate, setup, toToken } from '../consumer-support.js';

it('a name starts with all that is stored, and continues after a restart', async () => {
  const { send, read, restart } = await setup();
  await send('abc');
  expect(await read()).toBe('abc');
  await send('de');
  await restart();
  expect(await read()).toBe('de');
  expect(await read()).toBe('');
  expect(await read({ name: 'mail/0' })).toBe('abcde');
});

describe.each([
  ['HTTP', connect],
  ['a WebSocket', connectSocket],
])('over %s', (_, connectClient) => {
  type Stop = (client: Client, controller: AbortController) => unknown;

  async function stopAt(count: number, stop: Stop | 'break') {
    const { send, read, url } = await setup();
    const ids = Array.from({ length: 200 }, (_, index) => String.fromCharCode(0x100 + index));
    await send(ids.join(''));
    const client = connectClient(url(), { token: toToken('worker') });
    const controller = new AbortController();
    let handled = 0;
    for await (const _ of client.subscribe({ name: 'w', signal: controller.signal })) {
      if (++handled < count) continue;
      if (stop === 'break') break;
      await stop(client, controller);
    }
    await client.close();
    return ids.length - (await read()).length;
  }

  it('nothing repeats after close() or an abort', async () => {
    expect(await stopAt(150, (client) => client.close())).toBe(150);
    expect(await stopAt(1, (_, controller) => controller.abort())).toBe(1);
  });

  it('a break repeats the current Event', async () => {
    expect(await stopAt(150, 'break')).toBe(149);
  });

  it('close() saves while the loop is still busy, without its current Event', async () => {
    const { send, read, url } = await setup();
    const pass = controlDate();
    await send('abcd');
    const client = connectClient(url(), { token: toToken('worker') });
    const events = client.subscribe({ name: 'w' })[Symbol.asyncIterator]();
    for (const _ of 'abc') await events.next();
    await client.close();
    await expect(read()).rejects.toMatchObject({ reason: 'name-held' });
    pass(10_000);
    expect(await read()).toBe('cd');
    await events.return();
  });

  it('a server without a durable log refuses, with the reason', async () => {
    await using relay = await startRelay({ port: 0, 'local-read': 'full', 'shutdown-ms': 0 });
    await using client = connectClient(relay.url);
    await expect(
      client.subscribe({ name: 'w' })[Symbol.asyncIterator]().next(),
    ).rejects.toMatchObject({
      code: 'not-offered',
      message: expect.stringContaining('takes a collector'),
    });
  });
});

it('nothing repeats after a reconnect and close()', async () => {
  const { send, read, url } = await setup();
  const streams: AbortController[] = [];
  const client = connect(url(), {
    token: toToken('worker'),
    minBackoffMs: 1,
    fetch(input, init) {
      if (!String(input).includes('/stream')) return fetch(input, init);
      const cut = new AbortController();
      streams.push(cut);
      return fetch(input, { ...init, signal: AbortSignal.any([cut.signal, init!.signal!]) });
    },
  });
  const subscription = client.subscribe({ name: 'w' });
  await subscription.opened;
  await send('abcdefghij');
  for await (const { id } of subscription) {
    if (id === 'n') await client.close();
    if (id !== 'j') continue;
    streams[0]!.abort();
    await send('klmnop');
  }
  expect(streams).toHaveLength(2);
  expect(await read()).toBe('op');
});

it('close() saves a replay whose Events have all arrived', async () => {
  const { send, read, url } = await setup();
  await send('abcd');
  const client = connect(url(), { token: toToken('worker') });
  const events = client.subscribe({ name: 'w', live: false })[Symbol.asyncIterator]();
  await events.next();
  // By the end of another request, the whole replay has arrived.
  await read({ name: 'other' });
  for (const _ of 'bc') await events.next();
  await client.close();
  controlDate()(10_000);
  expect(await read()).toBe('cd');
  await events.return();
});

// Capitals are acks. A resent one reaches a consumer, but isn't stored again.
it.each([
  { stored: 'bcd', handled: 'bc', left: 'd' },
  { stored: 'bXYc', handled: 'bX', left: 'Yc' },
  { stored: 'XYc', handled: 'X', left: 'Yc' },
  { stored: 'bcYd', handled: 'bcX', left: 'Yd' },
  { stored: 'XYc', handled: 'Y', left: 'XYc' },
  { stored: 'bc', handled: 'z', left: 'bc' },
  { stored: 'bcd', handled: 'c', left: 'bcd' },
  { stored: 'bcd', handled: 'zc', left: 'bcd' },
])('after $handled of the stored $stored, $left are left', async ({ stored, handled, left }) => {
  const { send, read, call } = await setup();
  const typeOf = (id: string) => (id < 'a' ? 'control.accepted' : 'progress.status');
  await send('a');
  await read();
  for (const id of stored) await send(id, { type: typeOf(id) });
  const events = [...handled].map((id) => buildWire({ id, type: typeOf(id), session: 's1' }).event);
  const { id, cursor } = await call('POST', 'w', {});
  await call('PUT', 'w', { id, cursor, handled: events.reduce(addToChecksum, EMPTY_CHECKSUM) });
  expect(await read()).toBe(left);
});

it.each([
  ['a filter', { filter: { session: 's1' } }, 'worker'],
  ['a prefix', { prefix: 's1' }, 'worker'],
  ['a restricted token', {}, 'narrow'],
])('nothing repeats after close() with %s', async (_, options, token) => {
  const { send, read, url } = await setup();
  for (const id of 'abcde') await send(id, { session: 'bd'.includes(id) ? 's2' : 's1' });
  const client = connect(url(), { token: toToken(token) });
  for await (const { id } of client.subscribe({ name: 'w', ...options })) {
    if (id === 'c') await client.close();
  }
  expect(await read(options, token)).toBe('e');
});

it('a name keeps its filter and prefix, however they are written', async () => {
  const { send, read } = await setup();
  await send('a', { session: 'c/1' });
  const filter = { agent: [buildWire().event.agent, 'b'], session: 'c/1' };
  expect(await read({ filter, prefix: 'c' })).toBe('a');
  const reordered = { session: 'c/1', agent: filter.agent.toReversed() };
  expect(await read({ filter: reordered, prefix: ['c/'] })).toBe('');

  for (const other of [{}, { filter }, { prefix: 'c' }]) {
    await expect(read(other)).rejects.toMatchObject({
      reason: 'filter-changed',
      message: expect.stringContaining('aep consumers delete w'),
    });
  }
});

it('a bad name, filter or place is refused, and creates nothing', async () => {
  const { read, call, list } = await setup();
  for (const name of ['', '-n', 'a b', 'a"', 'x'.repeat(65)]) {
    await expect(read({ name })).rejects.toThrow('up to 64 letters');
  }
  await expect(read({ filter: { type: '*' } })).rejects.toThrow('filter');
  const sessions = Array.from({ length: 200 }, (_, index) => String(index).padEnd(100, 'x'));
  expect(await call('POST', 'w', { filter: { session: sessions } })).toMatchObject({ status: 413 });
  for (const body of [
    [],
    { prefixes: [] },
    { since: '1d' },
    { since: null },
    { holder: 'a b' },
    { holder: 'a', holdMs: 1 },
    { wait: 1 },
  ]) {
    expect(await call('POST', 'w', body)).toMatchObject({ status: 400 });
  }
  expect(await list()).toEqual([]);

  const { id } = await call('POST', 'w', {});
  for (const body of [
    {},
    { id, cursor: 7 },
    { id, handled: {} },
    { id, cursor: 'of-another-log:1' },
  ]) {
    expect(await call('PUT', 'w', body)).toMatchObject({ status: 400 });
  }
});

it("a token can't read, move or delete another's name", async () => {
  const { send, read, call } = await setup();
  const { id } = await call('POST', 'w', {});
  await send('a');
  await expect(read({}, 'other')).rejects.toThrow('belongs to another token.');
  expect(await call('PUT', 'w', { id }, 'other')).toMatchObject({ status: 403 });
  expect(await call('DELETE', 'w', undefined, 'other')).toMatchObject({ status: 403 });
  expect(await call('PATCH', 'w', { since: 'now' }, 'other')).toMatchObject({ status: 403 });
  expect(await call('POST', 'x', {}, 'fleet')).toMatchObject({ status: 403 });
  expect(await read()).toBe('a');
});

it('a restricted token has names too, and only sees its own', async () => {
  const { send, read, list } = await setup();
  await send('a');
  await send('b', { session: 's2' });
  expect(await read({ name: 'n' }, 'narrow')).toBe('a');
  await read();
  expect(await list('narrow')).toMatchObject([{ name: 'n', token: 'narrow' }]);
  expect(await list('other')).toMatchObject([{ name: 'n' }, { name: 'w' }]);
});

it("tokens with a prefix have names of their own, and can't find each other's", async () => {
  const { send, read, call, list, gauges } = await setup();
  await send('a', { session: 'c7/1' });
  await send('b', { session: 'c8/1' });
  expect([await read(), await read({}, 'c7'), await read({}, 'c8')]).toEqual(['ab', 'a', 'b']);
  await read({ name: 'shared' });
  expect(await list('c7')).toMatchObject([{ name: 'w', token: 'c7' }]);
  expect(await list()).toMatchObject(['shared', 'w', 'w@c7', 'w@c8'].map((name) => ({ name })));
  expect(await gauges()).toContain('aep_consumer_gap{consumer="w@c7"} 0');

  for (const name of ['shared', 'w@c8', 'w@nobody']) {
    expect(await call('DELETE', name, undefined, 'c7')).toMatchObject({ status: 404 });
    expect(await call('PATCH', name, { since: 0 }, 'c7')).toMatchObject({ status: 404 });
  }
  expect(await call('POST', 'w@c8', {}, 'c7')).toMatchObject({ status: 400 });
  expect(await call('POST', 'x', { prefixes: ['c8'] }, 'c7')).toMatchObject({ status: 403 });
  expect(await call('DELETE', 'w', undefined, 'c7')).toMatchObject({ status: 200 });
  expect([await read(), await read({}, 'c7'), await read({}, 'c8')]).toEqual(['', 'a', '']);
});

it("a deleted name starts over, and its old process can't move the new one", async () => {
  const { send, read, call, url } = await setup();
  await send('abc');
  await using client = connect(url(), { token: toToken('worker') });
  const old = client.subscribe({ name: 'w' })[Symbol.asyncIterator]();
  for (const _ of 'abc') await old.next();
  expect(await call('DELETE', 'w')).toMatchObject({ status: 200 });
  expect(await call('DELETE', 'w')).toMatchObject({ status: 404 });
  await call('POST', 'w', {});
  await expect(old.return()).rejects.toThrow('taken over');
  expect(await read()).toBe('abc');
});

it("a token's names are limited, but its existing ones and other tokens still work", async () => {
  const { call, list } = await setup();
  await call('POST', 'first', {});
  await Promise.all(Array.from({ length: 120 }, (_, index) => call('POST', `n${index}`, {})));
  expect(await list()).toHaveLength(100);
  expect(await call('POST', 'more', {})).toMatchObject({ error: 'too-many-consumers' });
  expect(await call('POST', 'first', {})).toMatchObject({ status: 200 });
  await call('DELETE', 'first');
  expect(await call('POST', 'next', {})).toMatchObject({ status: 200 });
  expect(await call('POST', 'more', {}, 'other')).toMatchObject({ status: 200 });
});

it("the lag counts from an Event's arrival, and is 0 once that's handled", async () => {
  const { send, read, list, gauges } = await setup();
  const pass = controlDate();
  const arrival = Date.now();
  await read();
  await send('a', { time: '2001-01-01T00:00:00Z' });
  pass(90_000);
  await send('b');

  expect(await gauges()).toEqual([
    'aep_consumer_lag_seconds{consumer="w"} 90',
    'aep_consumer_gap{consumer="w"} 0',
  ]);
  expect(await list()).toMatchObject([{ lastSeen: new Date(arrival).toISOString() }]);
  await read();
  expect(await list()).toMatchObject([{ lagSeconds: 0, lastSeen: new Date().toISOString() }]);
});

it('a gap shows while the consumer is away, and clears once it has been told', async () => {
  const { send, read, call, gauges } = await setup({ 'store-mb': 1 });
  await send('a');
  await read();
  await call('POST', 'never-saved', {});
  for (const id of 'bcdefghijk') await send(id, { data: { phase: 'x'.repeat(200_000) } });
  await vi.waitFor(async () => {
    expect(await gauges()).toContain('aep_consumer_gap{consumer="w"} 1');
  });
  expect(await read()).toMatch(/^!.*k$/);
  expect(await read({ name: 'never-saved' })).toMatch(/^!.*k$/);
  expect(await read({ name: 'new' })).not.toContain('!');
  expect(await gauges()).toEqual(
    expect.arrayContaining([
      'aep_consumer_gap{consumer="w"} 0',
      'aep_consumer_gap{consumer="new"} 0',
    ]),
  );
});
