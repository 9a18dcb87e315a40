import { memoryLog } from '@aepkit/hub';
import { ReplayBuffer } from '@aepkit/replay-buffer';
import { buildSession, buildWire, loneSharing } from '@aepkit/testkit';
import { describe, expect, it, vi } from 'vitest';

import {
  BOTH,
  CONSUMER,
  EMITTER,
  ids,
  newHub,
  opened,
  principal,
  settle,
} from './server-support.js';

const at = (seq: number, session = 's1', epoch = 0) => ({ session, epoch, seq });

describe('subscribe', () => {
  it('subscribe is confirmed with its id before the replay [B-153, B-164]', async () => {
    const peer = await opened({ hello: CONSUMER });
    await peer.emit(...buildSession(3));
    await peer.say({ type: 'subscribe', id: 'one', from: [at(0)] });
    await peer.emit(...buildSession(1, { first: 3 }));
    const said = peer.heard();
    expect(said[0]).toEqual({ type: 'subscribed', id: 'one' });
    expect(said.slice(1).map(({ seq }) => seq)).toEqual([1, 2, 3]);
  });

  it('subscribe without from delivers only new Events, and without filter all of them', async () => {
    const peer = await opened({ hello: CONSUMER });
    await peer.emit(...buildSession(2));
    await peer.say({ type: 'subscribe', id: 's' });
    await peer.emit(buildWire({ id: 'e' }));
    expect(ids(peer.heard())).toEqual(['e']);
  });

  it('connection can have several subscriptions, and receives an Event once if several match [B-162, B-224]', async () => {
    const peer = await opened({ hello: CONSUMER });
    await peer.say(
      { type: 'subscribe', id: 'a', filter: { subject: 'x' }, capture: 'none' },
      { type: 'subscribe', id: 'b', filter: { severity: 'error' } },
      { type: 'subscribe', id: 'c', filter: { subject: 'z' } },
    );
    peer.heard();
    await peer.emit(
      buildWire({ id: '1', subject: 'x' }),
      buildWire({ id: '2', subject: 'y' }),
      buildWire({ id: '3', subject: 'y', severity: 'error' }),
      buildWire({ id: '4', subject: 'x', severity: 'error' }),
    );
    const said = peer.heard();
    expect(ids(said)).toEqual(['1', '3', '4']);
    expect(said.map(({ capture }) => capture)).toEqual(['none', undefined, undefined]);
  });

  it('subscribe reduces replayed and new Events to the capture level [B-138, B-139]', async () => {
    const peer = await opened({ hello: CONSUMER });
    const made = buildSession(2, {
      capture: 'full',
      data: { tool: { name: 'shell' }, input: { command: 'rm' } },
    });
    await peer.emit(...made.slice(0, 1));
    await peer.say({ type: 'subscribe', id: 's', capture: 'none', from: 'all' });
    await peer.emit(...made.slice(1));
    const [, ...events] = peer.heard();
    expect(events).toHaveLength(2);
    for (const event of events) {
      expect(event.capture).toBe('none');
      expect(event).not.toHaveProperty('data');
    }
  });

  it('subscribe with from all replays all stored Events with filter and capture level, without gap markers [B-101, B-102, B-106]', async () => {
    const peer = await opened({ hello: CONSUMER, buffer: { perSession: 3 } });
    await peer.emit(
      ...buildSession(5, { session: 'a' }),
      ...buildSession(2, { session: 'b', severity: 'error' }),
    );
    await peer.say(
      { type: 'subscribe', id: 's', from: 'all' },
      { type: 'subscribe', id: 'f', from: 'all', filter: { severity: 'error' }, capture: 'none' },
    );
    const said = peer.heard();
    expect(said.filter(({ type }) => type === 'replay-exhausted')).toEqual([]);
    expect(
      said
        .filter(({ type }) => type.includes('.'))
        .map(({ session, seq, capture }) => [session, seq, capture]),
    ).toEqual([
      ['a', 2, undefined],
      ['a', 3, undefined],
      ['a', 4, undefined],
      ['b', 0, undefined],
      ['b', 1, undefined],
      ['b', 0, 'none'],
      ['b', 1, 'none'],
    ]);
  });

  it('subscribe sends a gap marker before the Events of a session if the position is too old [B-099]', async () => {
    const peer = await opened({ hello: CONSUMER, buffer: { perSession: 2 } });
    await peer.emit(...buildSession(5, { epoch: 7 }), ...buildSession(2, { session: 'whole' }));
    await peer.say({ type: 'subscribe', id: 'sub-1', from: [at(0, 'whole'), at(0, 's1', 7)] });
    const said = peer.heard();
    const mark = said.findIndex(({ type }) => type === 'replay-exhausted');
    expect(said[mark]).toEqual({
      type: 'replay-exhausted',
      sub: 'sub-1',
      session: 's1',
      earliest: { epoch: 7, seq: 3 },
    });
    expect(said.filter(({ type }) => type === 'replay-exhausted')).toHaveLength(1);
    expect(said.findIndex(({ session, seq }) => session === 's1' && seq !== undefined)).toBe(
      mark + 1,
    );
  });

  it.each([
    ['null as filter', { filter: null }],
    ['an array as filter', { filter: [] }],
    ['an unknown key', { filter: { Agent: 'x' } }],
    ['a key that cannot be filtered', { filter: { seq: 1 } }],
    ['the type *', { filter: { type: '*' } }],
    ['an unknown capture level', { capture: 'most' }],
    ['null as capture level', { capture: null }],
    ['a word as from', { from: 'some' }],
    ['null as from', { from: null }],
    ['a position without an epoch', { from: [{ session: 's1', seq: 1 }] }],
    ['a seq below -1', { from: [at(-2)] }],
    ['an empty session', { from: [at(1, '')] }],
  ])(
    'subscribe with %s is rejected with invalid-filter [B-154, B-155, B-160]',
    async (_, request) => {
      const peer = await opened({ hello: CONSUMER });
      await peer.say({ type: 'subscribe', id: 'bad', ...request });
      expect(peer.heard()).toEqual([
        { type: 'error', id: 'bad', code: 'invalid-filter', detail: expect.any(String) },
      ]);
      expect(peer.hub.stats()).toMatchObject({ connections: 1, subscriptions: 0 });
      await peer.say({ type: 'subscribe', id: 'bad' });
      await peer.emit(buildWire({ id: 'e' }));
      expect(peer.heard().map(({ type, id }) => [type, id])).toEqual([
        ['subscribed', 'bad'],
        ['tool.requested', 'e'],
      ]);
    },
  );

  it.each([
    ['no id', {}],
    ['an empty one', { id: '' }],
    ['a number', { id: 7 }],
    ['null', { id: null }],
  ])('subscribe with %s as id is rejected with invalid-filter', async (_, change) => {
    const peer = await opened({ hello: CONSUMER });
    await peer.say({ type: 'subscribe', ...change });
    expect(peer.heard()).toEqual([
      { type: 'error', code: 'invalid-filter', detail: expect.any(String) },
    ]);
    expect(peer.hub.stats().subscriptions).toBe(0);
  });

  it('subscribe with duplicate members is rejected', async () => {
    const peer = await opened({ hello: CONSUMER });
    await peer.say(
      '{"type":"subscribe","id":"s","filter":{"agent":"a","agent":"b"}}',
      '{"type":"subscribe","id":"s","capture":"none","capture":"full"}',
    );
    expect(peer.heard()).toEqual(
      Array.from({ length: 2 }, () => ({
        type: 'error',
        id: 's',
        code: 'invalid-filter',
        detail: expect.any(String),
      })),
    );
  });

  it('subscribe with a used id is rejected, and the first subscription continues [B-161]', async () => {
    const peer = await opened({ hello: CONSUMER });
    await peer.say(
      { type: 'subscribe', id: 's', filter: { subject: 'x' } },
      { type: 'subscribe', id: 's' },
    );
    expect(peer.heard()).toMatchObject([
      { type: 'subscribed' },
      { type: 'error', id: 's', code: 'invalid-filter' },
    ]);
    await peer.emit(buildWire({ id: '1', subject: 'x' }), buildWire({ id: '2' }));
    expect(ids(peer.heard())).toEqual(['1']);
  });

  it.each([
    ['subscriptions', { maxSubscriptions: 1 }, [{ type: 'subscribe', id: 'first' }], {}],
    ['positions', { maxPositions: 1 }, [], { from: [at(1, 'a'), at(1, 'b')] }],
    [
      'values of a filter',
      {},
      [],
      { filter: { agent: Array.from({ length: 1_001 }, (_, i) => `a${i}`) } },
    ],
  ])(
    'subscribe with too many %s is rejected with limit-exceeded [B-154, B-158, B-160]',
    async (_, hubOptions, first, request) => {
      const peer = await opened({ hello: CONSUMER, hubOptions });
      await peer.say(...first);
      peer.heard();
      await peer.say({ type: 'subscribe', id: 'last', ...request }, { type: 'ping' });
      expect(peer.heard()).toEqual([
        { type: 'error', id: 'last', code: 'limit-exceeded', detail: expect.stringMatching(/\d/) },
        { type: 'pong' },
      ]);
    },
  );

  it('subscribe without permission is rejected with unauthorized, and the connection stays open [B-157, B-160]', async () => {
    for (const peer of [
      await opened({ hello: EMITTER }),
      await opened({ hello: BOTH, principal: principal('emit') }),
    ]) {
      await peer.say({ type: 'subscribe', id: 's' }, { type: 'ping' });
      expect(peer.heard()).toEqual([
        { type: 'error', id: 's', code: 'unauthorized', detail: expect.any(String) },
        { type: 'pong' },
      ]);
    }
  });

  it('subscribe with from all is rejected like an invalid one if the endpoint does not offer it [B-107]', async () => {
    const peer = await opened({ hello: CONSUMER, hubOptions: { replayAll: false } });
    await peer.say(
      { type: 'subscribe', id: 'a', from: 'all' },
      { type: 'subscribe', id: 'b', from: 'else' },
    );
    expect(peer.heard().map(({ code }) => code)).toEqual(['invalid-filter', 'invalid-filter']);
  });

  it('subscribe is never rejected with unknown-dialect [B-156]', async () => {
    const peer = await opened({ hello: CONSUMER });
    await peer.say(
      { type: 'subscribe', id: 'a', dialect: 'cesql' },
      { type: 'subscribe', id: 'b', filter: 'SELECT *' },
      { type: 'subscribe', id: 'c', filter: { dialect: 'cesql', Expression: 1 } },
    );
    const said = peer.heard();
    expect(said.map(({ type, code }) => code ?? type)).toEqual([
      'subscribed',
      'invalid-filter',
      'invalid-filter',
    ]);
  });

  it('subscribe during a shutdown is not rejected, so that the client reconnects and tries again', async () => {
    const log = memoryLog(new ReplayBuffer({}));
    const commit = Promise.withResolvers<[]>();
    vi.spyOn(log, 'append').mockReturnValue(commit.promise);
    const peer = await opened({ hello: CONSUMER, hubOptions: { events: log } });
    // The shutdown waits for this commit.
    void peer.hub.ingest([buildWire()], { principal: principal('emit'), via: 'post' });
    const closed = peer.hub.close();
    await peer.say({ type: 'subscribe', id: 's' });
    commit.resolve([]);
    await closed;
    expect(peer.heard()).toEqual([{ type: 'closing', reason: 'shutdown', delivered: [] }]);
  });

  it('subscribe compares integers beyond 2^53 exactly', async () => {
    const peer = await opened({ hello: CONSUMER });
    await peer.say('{"type":"subscribe","id":"s","filter":{"acmecount":9007199254740993}}');
    const text = (id: string, count: string): string =>
      buildWire({ id }).json.replace('{', `{"acmecount":${count},`);
    await peer.say(text('rounds-alike', '9007199254740992'), text('same', '9007199254740993'));
    expect(ids(peer.heard())).toEqual(['same']);
  });

  it('subscribe ignores unknown members, such as live', async () => {
    const peer = await opened({ hello: CONSUMER });
    await peer.say({ type: 'subscribe', id: 's', live: false, match: 1 });
    await peer.emit(buildWire({ id: 'e' }));
    expect(ids(peer.heard())).toEqual(['e']);
  });

  it('Events are also delivered to the connection that sent them', async () => {
    const hub = newHub();
    const [sender, other] = [await opened({ hub }), await opened({ hub, hello: CONSUMER })];
    await other.say({ type: 'subscribe', id: 's' });
    await sender.say({ type: 'subscribe', id: 's' }, buildWire({ id: 'e' }).json);
    expect(ids(sender.heard())).toEqual(['e']);
    expect(ids(other.heard())).toEqual(['e']);
  });
});

describe('unsubscribe', () => {
  it('unsubscribe is confirmed with its id and ends only this subscription [B-163]', async () => {
    const peer = await opened({ hello: CONSUMER });
    await peer.say(
      { type: 'subscribe', id: 'a' },
      { type: 'subscribe', id: 'b', filter: { subject: 'x' } },
      { type: 'unsubscribe', id: 'a' },
    );
    expect(peer.heard().at(-1)).toEqual({ type: 'unsubscribed', id: 'a' });
    await peer.emit(buildWire({ id: '1' }), buildWire({ id: '2', subject: 'x' }));
    expect(ids(peer.heard())).toEqual(['2']);
    await peer.say({ type: 'subscribe', id: 'a' });
    expect(peer.heard()).toEqual([{ type: 'subscribed', id: 'a' }]);
  });

  it('unsubscribe of an unknown id is confirmed, and without id rejected with invalid-request', async () => {
    const peer = await opened({ hello: CONSUMER });
    await peer.say({ type: 'unsubscribe', id: 'x' }, { type: 'unsubscribe', id: 5 });
    expect(peer.heard()).toEqual([
      { type: 'unsubscribed', id: 'x' },
      { type: 'error', code: 'invalid-request', detail: expect.any(String) },
    ]);
  });
});

describe('on a shared log', () => {
  async function subscribing(sync: () => Promise<void>) {
    const peer = await opened({
      hubOptions: { events: { ...memoryLog(), shared: { ...loneSharing(), sync } } },
    });
    await peer.say({ type: 'subscribe', id: 's' }, { type: 'ping' });
    return peer;
  }

  it('later messages wait for a subscription that is syncing', async () => {
    const synced = Promise.withResolvers<undefined>();
    const peer = await subscribing(() => synced.promise);
    expect(peer.heard()).toEqual([]);
    synced.resolve(undefined);
    await settle();
    expect(peer.heard()).toEqual([{ type: 'subscribed', id: 's' }, { type: 'pong' }]);
  });

  it('a failed sync ends the connection, since an error frame would be final', async () => {
    const peer = await subscribing(() => Promise.reject(new Error('down')));
    expect(peer.heard()).toEqual([{ type: 'closing', reason: 'unavailable', delivered: [] }]);
    expect(peer.wire.closed?.code).toBe(1013);
  });
});
