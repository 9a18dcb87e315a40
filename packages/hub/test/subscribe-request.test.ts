import { buildWire } from '@aepkit/testkit';
import { describe, expect, it } from 'vitest';

import { HubError, type SubscribeRequest } from '../src/index.js';
import { EVERYTHING, principal, settle, testEndpoint, TestSink } from './support.js';

function attempt(
  request: SubscribeRequest,
  options: Parameters<typeof testEndpoint>[0] = {},
): HubError | undefined {
  const { hub } = testEndpoint(options);
  try {
    hub.connect({ sink: new TestSink(), principal: EVERYTHING }).subscribe(request);
    return undefined;
  } catch (error) {
    if (error instanceof HubError) return error;
    throw error;
  }
}

const position = { session: 's1', epoch: 0, seq: 3 };

describe('a subscription request', () => {
  it.each<[string, Omit<SubscribeRequest, 'id'>]>([
    ['only an id', {}],
    ['the empty filter', { filter: { text: '{}' } }],
    ['a filter as a value', { filter: { value: { type: ['tool.*', 'run.started'] } } }],
    ['every ceiling', { capture: 'none' }],
    ['from all', { from: 'all' }],
    ['all, from a URL', { from: { text: 'all' } }],
    ['all, as a value', { from: { value: 'all' } }],
    ['positions', { from: [position] }],
    ['positions from a URL', { from: { text: JSON.stringify([position]) } }],
    ['positions as a value, with unknown members', { from: { value: [{ ...position, more: 1 }] } }],
    ['no positions', { from: [] }],
    [
      'integers written with a fraction',
      { from: { text: '[{"session":"s","epoch":1.0,"seq":2e1}]' } },
    ],
  ])('hub accepts a subscription with %s', (_, request) => {
    expect(attempt({ id: 's', ...request })).toBeUndefined();
  });

  it.each<[string, unknown]>([
    ['an invalid filter string', { filter: { text: '{' } }],
    ['an empty filter string', { filter: { text: '' } }],
    ['a repeated member in the filter', { filter: { text: '{"agent":"a","agent":"b"}' } }],
    ['a filter that is null', { filter: { value: null } }],
    ['a filter that is undefined', { filter: { value: undefined } }],
    ['a filter that is an array', { filter: { value: [] } }],
    ['an unknown key in the filter', { filter: { value: { agent: 'a', bogus_key: 'b' } } }],
    ['a key that filters may not use', { filter: { text: '{"seq":1}' } }],
    ['a key of the prototype', { filter: { text: '{"__proto__":{}}' } }],
    ['an unknown ceiling', { capture: 'verbose' }],
    ['an empty ceiling', { capture: '' }],
    ['another word as from', { from: 'earliest' }],
    ['"all" in quotes as from', { from: { text: '"all"' } }],
    ['invalid JSON as from', { from: { text: '[' } }],
    ['an empty string as from', { from: { text: '' } }],
    ['an object as from', { from: { value: { session: 's', epoch: 0, seq: 0 } } }],
    ['null as from', { from: { value: null } }],
    ['undefined as from', { from: { value: undefined } }],
    ['a position that is not an object', { from: { value: [['s', 0, 1]] } }],
    ['a position without a session', { from: { value: [{ epoch: 0, seq: 1 }] } }],
    ['a position with an empty session', { from: { value: [{ ...position, session: '' }] } }],
    ['a position without an epoch', { from: { value: [{ session: 's', seq: 1 }] } }],
    ['a seq below -1', { from: { value: [{ ...position, seq: -2 }] } }],
    ['a fractional seq', { from: { value: [{ ...position, seq: 1.5 }] } }],
    ['a seq beyond 2^53', { from: { text: '[{"session":"s","epoch":0,"seq":9007199254740993}]' } }],
    ['a seq that is a string', { from: { value: [{ ...position, seq: '1' }] } }],
    [
      'a repeated member in a position',
      { from: { text: '[{"session":"s","epoch":0,"seq":1,"seq":2}]' } },
    ],
    [
      'one invalid position among valid ones',
      { from: { value: [position, { ...position, epoch: null }] } },
    ],
    ['an inherited position', { from: { value: [Object.create(position)] } }],
  ])(
    'hub rejects a subscription with %s as invalid-filter [B-047, B-114, B-118, B-155]',
    (_, request) => {
      expect(attempt({ id: 's', ...(request as object) })).toMatchObject({
        code: 'invalid-filter',
      });
    },
  );

  it('hub rejects a missing or used id, and the subscription with that id continues [B-161]', async () => {
    const { hub, publish } = testEndpoint();
    const sink = new TestSink();
    const connection = hub.connect({ sink, principal: EVERYTHING });
    for (const id of ['', undefined, 7, null]) {
      expect(() => connection.subscribe({ id: id as never })).toThrow(/^invalid-filter: id/);
    }
    connection.subscribe({ id: 's', filter: { value: { agent: 'a1' } } });
    expect(() => connection.subscribe({ id: 's' })).toThrow(/^invalid-filter: id/);
    await publish(buildWire(), buildWire({ agent: 'a2' }));
    expect(sink.events).toHaveLength(1);
  });

  it('hub rejects from "all" as invalid-filter if replayAll is false [B-107]', () => {
    const { hub } = testEndpoint({ replayAll: false });
    expect(hub.info().capabilities.replay).toEqual({ buffer: Infinity });
    expect(attempt({ id: 's', from: 'all' }, { replayAll: false })).toMatchObject({
      code: 'invalid-filter',
    });
    expect(attempt({ id: 's', from: [position] }, { replayAll: false })).toBeUndefined();
  });

  it.each<
    [string, number, (n: number) => Omit<SubscribeRequest, 'id'> & { id?: string }, string, object]
  >([
    [
      'positions',
      3,
      (n) => ({ from: Array.from({ length: n }, (_, i) => ({ ...position, session: `s${i}` })) }),
      'from: 4 positions exceed the limit of 3',
      { maxPositions: 3 },
    ],
    ['the id', 256, (n) => ({ id: 'x'.repeat(n) }), 'id: longer than 256', {}],
    [
      'filter bytes',
      65_536,
      (n) => ({ filter: { text: `{"agent":"${'x'.repeat(n - 12)}"}` } }),
      'filter: ',
      {},
    ],
    [
      'filter keys',
      64,
      (n) => ({
        filter: { value: Object.fromEntries(Array.from({ length: n }, (_, i) => [`k${i}`, 1])) },
      }),
      'filter: ',
      {},
    ],
    [
      'filter values',
      1_000,
      (n) => ({ filter: { value: { agent: Array.from({ length: n }, (_, i) => `a${i}`) } } }),
      'filter: ',
      {},
    ],
  ])(
    'hub limits %s: it accepts the limit, and answers limit-exceeded for one more [B-158, B-159]',
    (_, limit, make, detail, options) => {
      expect(attempt({ id: 's', ...make(limit - 1) }, options)).toBeUndefined();
      expect(attempt({ id: 's', ...make(limit) }, options)).toBeUndefined();
      const error = attempt({ id: 's', ...make(limit + 1) }, options);
      expect(error?.code).toBe('limit-exceeded');
      expect(error?.detail).toContain(detail);
    },
  );

  it('hub accepts more than a thousand positions by default', () => {
    const from = Array.from({ length: 1_000 }, (_, i) => ({ session: `s${i}`, epoch: 0, seq: 1 }));
    expect(attempt({ id: 's', from })).toBeUndefined();
  });

  it('hub limits the subscriptions of a connection, and accepts a new one after another has ended [B-158, B-159, B-160]', () => {
    const { hub } = testEndpoint({ maxSubscriptions: 2 });
    const connection = hub.connect({ sink: new TestSink(), principal: EVERYTHING });
    connection.subscribe({ id: '1' });
    connection.subscribe({ id: '2' });
    expect(() => connection.subscribe({ id: '3' })).toThrow(
      /^limit-exceeded: more than 2 subscriptions/,
    );
    connection.unsubscribe('1');
    connection.subscribe({ id: '3' });
    hub.connect({ sink: new TestSink(), principal: EVERYTHING }).subscribe({ id: '1' });
  });

  it('hub limits replays that pile up when a peer subscribes and unsubscribes again and again', () => {
    const { hub } = testEndpoint({ maxSubscriptions: 2 });
    const connection = hub.connect({ sink: new TestSink(), principal: EVERYTHING });
    const churn = (): void => {
      for (let i = 0; i < 100; i++) {
        connection.subscribe({ id: 'x', from: 'all' });
        connection.unsubscribe('x');
      }
    };
    expect(churn).toThrow(/^limit-exceeded/);
  });

  it('hub requires the scope observe and a role that may subscribe [B-157]', () => {
    const { hub } = testEndpoint();
    const blind = hub.connect({ sink: new TestSink(), principal: principal('emit', 'control') });
    expect(() => blind.subscribe({ id: 's' })).toThrow(/^unauthorized/);
    expect(() => blind.roster()).toThrow(/^unauthorized/);
    const emitter = hub.connect({
      sink: new TestSink(),
      principal: EVERYTHING,
      peer: { id: 'p', principal: EVERYTHING, role: 'emitter', send: () => true },
    });
    expect(() => emitter.subscribe({ id: 's' })).toThrow(/^unauthorized/);
    expect(() => emitter.roster()).toThrow(/^unauthorized/);
  });

  it('hub keeps the connection and its other subscriptions after it rejected one [B-160, B-161]', async () => {
    const { hub, publish } = testEndpoint();
    const sink = new TestSink();
    const connection = hub.connect({ sink, principal: EVERYTHING });
    connection.subscribe({ id: 'a', filter: { value: { agent: 'a1' } } });
    expect(() => connection.subscribe({ id: 'b', filter: { text: '{"type":"*"}' } })).toThrow(
      /^invalid-filter/,
    );
    connection.subscribe({ id: 'b', filter: { value: { agent: 'b1' } } });
    await publish(
      buildWire({ agent: 'a1' }),
      buildWire({ agent: 'b1' }),
      buildWire({ agent: 'c1' }),
    );
    expect(sink.events.map(({ event }) => event.agent)).toEqual(['a1', 'b1']);
    expect(sink.closing).toBeUndefined();
  });

  it('hub replays a session that is named twice from the lower position', async () => {
    const { hub, log } = testEndpoint();
    const connection = hub.connect({ sink: new TestSink(), principal: EVERYTHING });
    connection.subscribe({
      id: 's',
      from: [
        { session: 'a', epoch: 1, seq: 0 },
        { session: 'b', epoch: 0, seq: 5 },
        { session: 'a', epoch: 0, seq: 9 },
      ],
    });
    await settle();
    expect(log.replays[0]?.from).toEqual({
      type: 'positions',
      positions: [
        { session: 'a', epoch: 0, seq: 9 },
        { session: 'b', epoch: 0, seq: 5 },
      ],
    });
  });

  it('hub sends no markers of sessions that the filter excludes', async () => {
    const { hub, log } = testEndpoint();
    const connection = hub.connect({ sink: new TestSink(), principal: EVERYTHING });
    const from = [
      { session: 'mine', epoch: 0, seq: 5 },
      { session: 'other', epoch: 0, seq: 5 },
    ];
    connection.subscribe({ id: 's', filter: { value: { session: 'mine' } }, from });
    connection.subscribe({ id: 't', filter: { value: { session: 'third' } }, from });
    await settle();
    expect(log.replays.map(({ from }) => from)).toEqual([
      { type: 'positions', positions: [{ session: 'mine', epoch: 0, seq: 5 }] },
    ]);
  });
});

it.each(['Metadata', '', null])(
  'hub rejects the subscription of a principal with the unknown ceiling %j',
  (ceiling) => {
    const connection = testEndpoint().hub.connect({
      sink: new TestSink(),
      principal: { ...EVERYTHING, ceiling: ceiling as never },
    });
    expect(() => connection.subscribe({ id: 's' })).toThrow(/^unauthorized: principal\.ceiling/);
    expect(() => connection.subscribe({ id: 's', capture: 'none' })).toThrow(
      /^unauthorized: principal\.ceiling/,
    );
  },
);

it('hub says what to do when it rejects a subscription', () => {
  const { hub } = testEndpoint({ maxPositions: 1 });
  const connection = hub.connect({
    sink: new TestSink(),
    principal: { ...EVERYTHING, only: { agent: ['mine'] } },
  });
  connection.subscribe({ id: 'used' });
  expect(() => connection.subscribe({ id: 'used' })).toThrow('Choose another id');
  expect(() => connection.subscribe({ id: 'x'.repeat(257) })).toThrow('Choose a shorter one');
  expect(() => connection.subscribe({ id: 's', filter: { value: { agent: 'other' } } })).toThrow(
    'Change the filter',
  );
  expect(() => connection.subscribe({ id: 's', from: [position, position] })).toThrow('Split them');
  expect(() => connection.subscribe({ id: 's', from: { text: '[' } })).toThrow(
    'a JSON array of positions',
  );
  connection.close();
  expect(() => connection.subscribe({ id: 's' })).toThrow('Connect again');
});
