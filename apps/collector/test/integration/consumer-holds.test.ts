// One process holds a name, and a name can start at a time, or be moved to one.
import { connect as connectSocket, type SubscribeOptions } from '@aepkit/client';
import { connect } from '@aepkit/client/http';
import { describe, expect, it, onTestFinished, vi } from 'vitest';

import { controlDate, setup, toToken } from '../consumer-support.js';

describe.each([
  ['HTTP', connect],
  ['a WebSocket', connectSocket],
])('over %s', (_, connectClient) => {
  /** A process whose handler is busy with an Event until the next is asked for. */
  function startWorker(url: string, options: SubscribeOptions = {}) {
    const client = connectClient(url, { token: toToken('worker') });
    const items = client.subscribe({ name: 'w', ...options }).items();
    onTestFinished(async () => {
      await client.close();
      await items.return().catch(() => undefined);
    });
    async function next(): Promise<string | undefined> {
      const { value: item } = await items.next();
      if (item?.type === 'open') return await next();
      if (item?.type === 'rejected') return item.code;
      return item?.type === 'event' ? item.event.id : item?.type;
    }
    return { client, next };
  }

  it("a standby takes over once the holder's loop has ended, and repeats nothing", async () => {
    const { send, list, url } = await setup();
    await send('abc');
    const holder = startWorker(url());
    expect(await holder.next()).toBe('a');
    const standby = startWorker(url());
    expect(await standby.next()).toBe('waiting');
    await holder.client.close();
    expect(await list()).toMatchObject([{ isHeld: true, waiting: 1 }]);
    expect(await holder.next()).toBeUndefined();
    expect(await standby.next()).toBe('b');
    expect(await list()).toMatchObject([{ isHeld: true, waiting: 0 }]);
  });

  it('a frozen holder loses its name and its queue, and then waits its turn', async () => {
    const { send, url } = await setup();
    const pass = controlDate();
    await send('abcd');
    const frozen = startWorker(url());
    expect(await frozen.next()).toBe('a');
    const { fetch: realFetch } = globalThis;
    const freeze = vi
      .spyOn(globalThis, 'fetch')
      .mockImplementation((input, init) =>
        init?.method === 'PUT' ? Promise.reject(new Error('frozen')) : realFetch(input, init),
      );
    pass(10_000);
    const second = startWorker(url());
    expect(await second.next()).toBe('waiting');
    pass(5000);
    expect([await second.next(), await second.next()]).toEqual(['a', 'b']);
    freeze.mockRestore();
    expect([await frozen.next(), await frozen.next()]).toEqual(['lost', 'waiting']);
    await second.client.close();
    await second.next();
    expect([await frozen.next(), await frozen.next()]).toEqual(['c', 'd']);
  });

  it('a holder continues from where a reset has moved it', async () => {
    const { send, call, read, url } = await setup();
    const pass = controlDate();
    await send('abc');
    const holder = startWorker(url());
    expect([await holder.next(), await holder.next()]).toEqual(['a', 'b']);
    await call('PATCH', 'w', { since: 0 });
    pass(5000);
    expect([await holder.next(), await holder.next()]).toEqual(['reset', 'a']);

    await call('PATCH', 'w', { since: 'now', skip: true });
    await send('de');
    pass(5000);
    expect([await holder.next(), await holder.next()]).toEqual(['reset', 'd']);
    await holder.client.close();
    await holder.next();
    expect(await read()).toBe('e');
  });

  it("a subscription that's closed unread leaves its name free", async () => {
    const { send, read, url } = await setup();
    await send('a');
    await startWorker(url()).client.close();
    expect(await read()).toBe('a');
  });
});

it('a replay that has fully arrived still follows a reset', async () => {
  const { send, call, read, url } = await setup();
  const pass = controlDate();
  await send('abc');
  await using client = connect(url(), { token: toToken('worker') });
  let ids = '';
  for await (const { id } of client.subscribe({ name: 'w', live: false })) {
    ids += id;
    if (ids !== 'ab') continue;
    await read({ name: 'other' });
    await call('PATCH', 'w', { since: 0 });
    pass(5000);
  }
  expect(ids).toBe('ababc');
});

it('a hold lasts as long as was asked, counted from the last save', async () => {
  const { call, read } = await setup();
  const pass = controlDate();
  const { id } = await call('POST', 'w', { holder: 'a', holdMs: 60_000 });
  pass(59_000);
  await call('PUT', 'w', { id, holder: 'a' });
  pass(59_000);
  await expect(read()).rejects.toMatchObject({ reason: 'name-held' });
  expect(await call('POST', 'w', {})).toMatchObject({ error: 'name-held' });
  expect(await call('PUT', 'w', { id })).toMatchObject({ error: 'name-held' });
  expect(await call('POST', 'w', { holder: 'b', wait: true })).toMatchObject({ status: 202 });
  pass(5000);
  expect(await call('POST', 'w', { holder: 'b', wait: true })).toMatchObject({ id });
});

it('after an outage, the holder gets to renew before a standby takes over', async () => {
  const { call, restart } = await setup();
  const pass = controlDate();
  const { id } = await call('POST', 'w', { holder: 'a' });
  const ask = () => call('POST', 'w', { holder: 'b', wait: true });
  for (const _ of 'ab') {
    pass(60_000);
    await restart();
    expect(await ask()).toMatchObject({ waiting: true });
    pass(3000);
    expect(await ask()).toMatchObject({ waiting: true });
    expect(await call('PUT', 'w', { id, holder: 'a' })).toMatchObject({ status: 200 });
  }
});

it('a late save neither moves a name that it has lost, nor undoes a release or reset', async () => {
  const { send, call, read, list } = await setup();
  await send('ab');
  const { cursor: end } = await call('POST', 'end', { since: 'now' });
  const { id } = await call('POST', 'w', { holder: 'a' });
  await call('PUT', 'w', { id, holder: 'a', release: true });
  await call('PUT', 'w', { id, holder: 'a' });
  expect(await list()).toMatchObject([{}, { isHeld: false }]);

  await call('POST', 'w', { holder: 'b' });
  await call('PUT', 'w', { id, holder: 'b', release: true });
  expect(await call('PUT', 'w', { id, holder: 'a', cursor: end })).toMatchObject({ status: 409 });
  const moved = await call('PATCH', 'w', { since: 0 });
  expect(await call('PUT', 'w', { id, holder: 'b', cursor: end })).toMatchObject(moved);
  expect(await call('PUT', 'w', { id, cursor: end })).toMatchObject({ status: 404 });
  expect(await read()).toBe('ab');
});

it('a new name starts at a time of arrival, and an existing one continues', async () => {
  const { send, read } = await setup();
  const pass = controlDate();
  await send('a', { time: '2099-01-01T00:00:00Z' });
  pass(60_000);
  const since = new Date();
  await send('b', { time: '2001-01-01T00:00:00Z' });
  expect(await read({ since })).toBe('b');
  expect(await read({ name: 'text', since: since.toISOString() })).toBe('b');
  expect(await read({ name: 'new', since: 'now' })).toBe('');
  await send('c');
  pass(60_000);
  expect(await read({ since: Date.now() })).toBe('c');
  expect(await read({ name: 'new', since: 'now' })).toBe('c');
});

it('a reset only asks if it skips an Event that the name reads', async () => {
  const { send, call, read } = await setup();
  const filter = { session: 's1' };
  await read({ filter });
  await send('a', { session: 's2' });
  expect(await call('PATCH', 'w', { since: 'now' })).toMatchObject({ status: 200 });
  await send('b');
  expect(await call('PATCH', 'w', { since: 'now' })).toMatchObject({ error: 'skips-events' });
  expect(await call('PATCH', 'w', {})).toMatchObject({ status: 400 });
  expect(await read({ filter })).toBe('b');
});

it('without onStatus, a standby says on the console that it waits', async () => {
  const { call, url } = await setup();
  const warn = vi.spyOn(console, 'warn').mockImplementation(() => undefined);
  await call('POST', 'w', { holder: 'a' });
  await using client = connect(url(), { token: toToken('worker') });
  client.subscribe({ name: 'w' });
  await expect.poll(() => warn.mock.calls.join()).toContain('another process holds the name w');
});
