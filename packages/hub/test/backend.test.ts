import { Access } from '@aepkit/access';
import { singleToken } from '@aepkit/access/internal';
import { connectionInfo, type Peer } from '@aepkit/binding';
import type { WireEvent } from '@aepkit/envelope';
import { buildSession, buildWire, loneSharing } from '@aepkit/testkit';
import { describe, expect, it, vi } from 'vitest';

import { type BackendOptions, createBackend, createHub, memoryLog } from '../src/index.js';
import { EVERYTHING, settle, TestSink } from './support.js';

const LOCAL = connectionInfo({ remoteAddress: '127.0.0.1', encrypted: false });
const CONSUMER: Peer = { role: 'consumer', send: () => false };
const NEVER = new AbortController().signal;

function setUp(options: Partial<BackendOptions> = {}) {
  const hub = createHub();
  const access = new Access({ host: '127.0.0.1', anonymousCeiling: 'metadata' });
  return { hub, backend: createBackend({ hub, access, ...options }) };
}

/** A replica that only learns of `elsewhere` by syncing. */
function replica(sync: (catchUp: () => Promise<unknown>) => Promise<unknown>) {
  const log = memoryLog();
  const elsewhere = buildSession(2);
  const hub = createHub({
    events: {
      ...log,
      shared: {
        ...loneSharing(),
        sync: async () => void (await sync(() => log.append(elsewhere))),
      },
    },
  });
  return { hub, elsewhere, backend: setUp({ hub }).backend };
}

const toBody = (events: readonly WireEvent[]) =>
  new TextEncoder().encode(events.map(({ json }) => json).join('\n'));

describe('a shared log', () => {
  it('a replay has what another replica has acknowledged', async () => {
    const { backend, elsewhere } = replica((catchUp) => catchUp());
    const sink = new TestSink();
    await (await backend.admit(LOCAL)).subscribe({ from: 'all', live: false }, sink, NEVER);
    await settle();
    expect(sink.ids).toEqual(elsewhere.map(({ event }) => event.id));
  });

  it('on a duplex connection, those Events count as stored, and not as new', async () => {
    const { backend } = replica((catchUp) => catchUp());
    const sink = new TestSink();
    const connection = (await backend.admit(LOCAL)).connect(CONSUMER, sink);
    await connection.subscribe('s', { from: [{ session: 's1', epoch: 0, seq: 0 }] });
    await settle();
    expect(sink.events.map(({ event }) => event.seq)).toEqual([1]);
  });

  it('a failed sync is a 503 without its details', async () => {
    const { backend, hub } = replica(() => Promise.reject(new Error('secret')));
    const caller = await backend.admit(LOCAL);
    const expected = { status: 503, message: expect.not.stringContaining('secret') };
    await expect(caller.subscribe({}, new TestSink(), NEVER)).rejects.toMatchObject(expected);
    expect(hub.stats().connections).toBe(0);
    const connection = caller.connect(CONSUMER, new TestSink());
    await expect(connection.subscribe('s', {})).rejects.toMatchObject(expected);
  });

  it('a consumer that leaves during the sync leaves nothing behind', async () => {
    const left = new AbortController();
    const { backend, hub } = replica(() => Promise.resolve(left.abort()));
    await (await backend.admit(LOCAL)).subscribe({}, new TestSink(), left.signal);
    expect(hub.stats().connections).toBe(0);
  });
});

it.each([
  [undefined, true],
  ['metadata', false],
])(
  'with the ceiling %s, a reader without a token learns withheld: %s',
  async (capture, withheld) => {
    const sink = Object.assign(new TestSink(), { subscribed: vi.fn() });
    await (await setUp().backend.admit(LOCAL)).subscribe({ capture }, sink, NEVER);
    expect(sink.subscribed.mock.calls).toMatchObject([[{ withheld }]]);
  },
);

it('a refused subscription leaves the sink untouched, and frees its connection', async () => {
  const { backend, hub } = setUp();
  const sink = Object.assign(new TestSink(), { subscribed: vi.fn() });
  const subscribing = (await backend.admit(LOCAL)).subscribe({ capture: 'all' }, sink, NEVER);
  await expect(subscribing).rejects.toMatchObject({ status: 400, code: 'invalid-filter' });
  expect([sink.seen, sink.subscribed.mock.calls, hub.stats().connections]).toEqual([[], [], 0]);
});

it.each([
  [{ maxBatchEvents: 1 }, 'too-many-lines'],
  [{ maxBatchSessions: 1 }, 'too-many-sessions'],
  [{ maxEventBytes: 10 }, 'too-large'],
  [{ maxBodyBytes: 10 }, 'body-too-large'],
])('ingest applies %j, and stores nothing of that body', async (limits, code) => {
  const { backend, hub } = setUp(limits);
  const body = toBody([buildWire({ session: 'a' }), buildWire({ session: 'b' })]);
  const ingesting = (await backend.admit(LOCAL, 'emit')).ingest(body);
  await expect(ingesting).rejects.toMatchObject({ status: 413, members: { code } });
  expect(hub.stats().ingested).toBe(0);
});

it("a sender's requests share its part of the memory, and leave room for others", async () => {
  const access = new Access({ host: '127.0.0.1', anonymousCeiling: 'metadata' });
  access.authenticate = ({ header }) => ({ ...EVERYTHING, name: header('x-user') ?? '' });
  const { backend } = setUp({ access, maxPendingBytes: 100, maxBodyBytes: 10 });
  const admit = (user: string) =>
    backend.admit({ header: (name) => (name === 'x-user' ? user : undefined), encrypted: false });
  const first = await admit('greedy');
  expect(first.reserve(75)).toBe(true);
  expect((await admit('greedy')).reserve(1)).toBe(false);
  expect((await admit('other')).reserve(20)).toBe(true);
  first.release(75);
  expect((await admit('greedy')).reserve(1)).toBe(true);
});

it('a token in the URL can observe or open a socket, but not emit', async () => {
  const queryToken = 'a-token-of-this-test';
  const access = new Access({ host: '127.0.0.1', tokens: singleToken(queryToken) });
  const { backend } = setUp({ access });
  const request = { ...LOCAL, queryToken };
  await backend.admit(request, 'observe');
  await backend.admit(request);
  await expect(backend.admit(request, 'emit')).rejects.toMatchObject({ status: 401 });
});

it('reject tells the operator who was refused, although the binding never learns that', async () => {
  const onRejected = vi.fn();
  const { backend } = setUp({ onRejected });
  const caller = await backend.admit(LOCAL);
  const cause = new Error('secret');
  expect(backend.reject('pigeon', cause, caller).message).not.toContain('secret');
  expect(onRejected.mock.calls).toMatchObject([
    ['pigeon', { status: 500, cause }, { name: 'anonymous' }],
  ]);
  expect(Object.keys(caller)).toEqual(['sender']);
});
