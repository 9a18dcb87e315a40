// Peers that use the draft's later names, or skip whatever it only recommends.
import { once } from 'node:events';
import type { AddressInfo } from 'node:net';

import { fakeClock } from '@aepkit/testkit/fake-clock';
import { describe, expect, it, onTestFinished } from 'vitest';
import { WebSocketServer } from 'ws';

import { type ClientItem, connect } from '../src/client/index.js';
import { type ConsumerItem, type Message, SubscriptionConsumer } from '../src/index.js';
import { errorOf, events, message, part, rig } from './support.js';

const harmovela = (version = '0.2') => ({ aep_version: undefined, spec_version: version });
const versions = (messages: readonly Message[]) =>
  messages.map(({ aep_version, spec_version }) => [aep_version, spec_version]);

describe('a foreign consumer', () => {
  it.each([
    ['0.1', 'aep'],
    ['0.2', 'harmovela'],
  ])('gets answers and events with its own spec_version %s', (version, protocol) => {
    const { peer, publish } = rig();
    const [old, renamed] = [peer().open(), peer()];
    old.subscribe({ types: '*' });
    renamed.say('session.opened', { session_id: 'sess_1', version }, harmovela(version));
    renamed.say('subscription.requested', { types: '*' }, harmovela(version));
    renamed.connection.receive('{');
    publish('e1');

    expect(part(renamed.all[0], 'capabilities')).toMatchObject({ protocol, spec_version: version });
    expect(events(renamed.all)).toEqual(['e1']);
    expect(versions(renamed.all)).toEqual(Array(4).fill([undefined, version]));
    expect(versions(old.take())).toEqual([['0.1', undefined]]);
  });

  it('gets an event that was published with spec_version as aep_version, with exact numbers', () => {
    const { peer, producer } = rig();
    const old = peer().open();
    old.subscribe({ types: '*' });
    producer.publish(JSON.stringify(message(harmovela())).replace('{}', '12345678901234567890'));
    expect(versions(old.take())).toEqual([['0.1', undefined]]);
    expect(old.texts.at(-1)).toContain('12345678901234567890');
  });

  it('learns the supported values of spec_version in a message that it can read', () => {
    const answer = rig().peer().request({ types: '*' }, harmovela('1.0'));
    expect(versions([answer])).toEqual([[undefined, '0.2']]);
    expect(errorOf(answer)).toMatchObject({
      code: 'unsupported_version',
      details: { supported: ['0.1', '0.2'] },
    });
  });

  it('may leave out session_id as long as it has only one session', () => {
    const one = rig().peer().open();
    const request = () => one.request({ types: '*' }, { session_id: undefined });
    expect(request()).toMatchObject({ type: 'subscription.created', session_id: 'sess_1' });
    one.open('sess_2');
    expect(errorOf(request()).code).toBe('session_error');
  });

  it('may declare its capabilities, and name an acknowledged event only as the cause', () => {
    const { peer, publish, producer } = rig();
    const one = peer().open();
    one.subscribe({ types: '*', delivery_mode: 'at_least_once' });
    one.say('capabilities.declared', {});
    expect(one.take()).toEqual([]);
    publish('e1');
    one.say('event.acknowledged', {}, { causation_id: 'e1' });
    expect(producer.subscriptions()).toMatchObject([{ pending: 0 }]);
  });
});

describe('a foreign producer', () => {
  function ready(capabilities: object = {}) {
    const sent: Message[] = [];
    const items: ConsumerItem[] = [];
    const consumer = new SubscriptionConsumer({
      source: 'agent:a',
      send: (text) => sent.push(JSON.parse(text) as Message),
      onItem: (item) => items.push(item),
    });
    const say = (type: string, payload: object, more: object = {}): void =>
      consumer.receive(JSON.stringify(message({ ...harmovela(), type, payload, ...more })));
    consumer.open();
    say('session.ready', { session_id: consumer.sessionId, capabilities });
    return { consumer, sent, items, say };
  }

  it('is greeted with both version members, and then only gets its own', () => {
    const { consumer, sent } = ready();
    consumer.subscribe({ types: '*' });
    expect(versions(sent)).toEqual([
      ['0.1', '0.2'],
      [undefined, '0.2'],
    ]);
  });

  it('may answer requests in any order without causation_id', () => {
    const { consumer, say } = ready();
    const requests = ['a.*', 'b.*', 'c.*'].map((types) => consumer.subscribe({ types }));
    say('subscription.created', { subscription_id: 'for-b', filter: { types: 'b.*' } });
    say('subscription.rejected', { error: { code: 'unauthorized' } });
    say('subscription.created', { subscription_id: 'for-c', filter: { types: ['c.*'] } });
    expect(requests.map(({ id, state }) => id ?? state)).toEqual(['rejected', 'for-b', 'for-c']);
  });

  it("may send the draft's examples as written", () => {
    const { consumer, items, say } = ready();
    const filter = { types: ['memory.*'], target: 'agent:researcher' };
    const created = consumer.subscribe(filter);
    consumer.subscribe({ types: '*' });
    say('subscription.created', {
      subscription_id: 'sub_0001',
      filter,
      created_at: '2026-07-09T10:00:00Z',
      expires_at: null,
    });
    const error = {
      code: 'subscription_rejected',
      message: 'subscription must include at least one filter criterion',
      retryable: false,
    };
    say('subscription.rejected', { subscription_id: 'sub_0001', filter: {}, error });
    expect(created).toMatchObject({ id: 'sub_0001', state: 'active' });
    say('subscription.cancelled', { subscription_id: 'sub_0001' });
    expect(items.slice(2)).toMatchObject([
      { type: 'rejected', error },
      { type: 'cancelled', subscription: created },
    ]);
  });

  it('may give up on an event without naming the subscription', () => {
    const { consumer, items, say } = ready();
    const subscription = consumer.subscribe({ types: '*' });
    say('subscription.created', { subscription_id: 's', filter: {} });
    say('memory.updated', {}, { id: 'bad', delivery: { mode: 'replayable', cursor: 'c1' } });
    const event = items.find((item) => item.type === 'event')!;
    consumer.reject(event, { code: 'task_error', message: '', retryable: false });
    say('event.dead_lettered', { original_event_id: 'bad' });
    expect(subscription.cursor).toBe('c1');
  });

  it('gets the heartbeats that it asks for, and does not have to send any', async () => {
    const clock = fakeClock();
    const { consumer, sent } = ready({ heartbeat_interval_ms: 1000 });
    await clock.advance(10_000);
    expect(sent.filter(({ type }) => type === 'session.heartbeat')).toHaveLength(10);
    expect(consumer.state).toBe('ready');
  });
});

describe('the client, with a Harmovela producer over WebSocket', () => {
  type Say = (type: string, payload: object, more?: object) => void;
  type Handler = (request: Message, say: Say, hangUp: () => void) => void;

  const accept: Handler = ({ session_id }, say) =>
    say('session.ready', { session_id, capabilities: { protocol: 'harmovela' } });
  const created = (say: Say): void =>
    say('subscription.created', { subscription_id: 's', filter: {} });

  async function producer(onRequest: Handler, onOpened: Handler = accept): Promise<string> {
    const server = new WebSocketServer({
      host: '127.0.0.1',
      port: 0,
      handleProtocols: (offered) => offered.has('harmovela-0.2') && 'harmovela-0.2',
    });
    server.on('connection', (socket) => {
      const say: Say = (type, payload, more) =>
        socket.send(JSON.stringify(message({ ...harmovela(), type, payload, ...more })));
      socket.on('message', (data: Buffer) => {
        const request = JSON.parse(String(data)) as Message;
        if (request.spec_version !== '0.2') socket.terminate();
        if (request.type === 'session.opened') onOpened(request, say, () => socket.close());
        if (request.type === 'subscription.requested') {
          onRequest(request, say, () => socket.close());
        }
      });
    });
    await once(server, 'listening');
    onTestFinished(() => server.close());
    return `ws://127.0.0.1:${(server.address() as AddressInfo).port}/harmovela`;
  }

  /** Returns the types of the items, up to the end or the first gap. */
  async function types(items: AsyncIterable<ClientItem>): Promise<string[]> {
    const seen: string[] = [];
    for await (const { type } of items) if (seen.push(type) > 9 || type === 'gap') break;
    return seen;
  }

  it.each([
    ['has no cursors', undefined],
    ['has cursors, but no replay', 'c1'],
  ])('reconnects and reports a gap if the producer %s', async (_, cursor) => {
    const url = await producer((request, say, hangUp) => {
      if (part(request, 'from_cursor') !== undefined) {
        const error = { code: 'subscription_rejected', details: { why: 'replay not supported' } };
        say('subscription.rejected', { error });
        return;
      }
      created(say);
      say('memory.updated', {}, { delivery: { mode: 'best_effort', cursor } });
      hangUp();
    });
    await using client = connect(url, { minBackoffMs: 1 });
    const seen = await types(client.subscribe().items());
    expect(seen).toEqual(['open', 'message', 'closed', 'open', 'gap']);
  });

  it('continues with new events if the producer knows neither its cursor nor `earliest`', async () => {
    const url = await producer((request, say) => {
      const error = { code: 'subscription_rejected', message: 'Unknown cursor', retryable: false };
      if (part(request, 'from_cursor') === undefined) created(say);
      else say('subscription.rejected', { error });
      say('memory.updated', {});
    });
    await using client = connect(url);
    const seen: string[] = [];
    const onStatus = ({ type }: { type: string }) => seen.push(type);
    for await (const _ of client.subscribe({ from: { cursor: 'c1' }, onStatus })) break;
    expect(seen).toEqual(['gap', 'open', 'gap']);
    await expect(Array.fromAsync(client.subscribe({ from: 'all' }))).rejects.toThrow("from: 'all'");
  });

  it('ends a replay that the producer never reports as finished', async () => {
    const url = await producer((_, say) => {
      created(say);
      say('memory.updated', {}, { delivery: { mode: 'replayable', cursor: 'c2' } });
    });
    const clock = fakeClock();
    await using client = connect(url);
    const items = client.subscribe({ from: { cursor: 'c1' }, live: false }).items();
    await items.next();
    expect((await items.next()).value).toMatchObject({ type: 'message' });
    const end = items.next();
    await clock.advance(0);
    await clock.advance(15_000);
    expect((await end).value).toEqual({ type: 'closed', reason: 'complete' });
  });

  it.each(['event.rejected', 'session.error'])(
    'stops if the producer refuses the session with %s',
    async (type) => {
      const error = { code: 'unsupported_version', message: 'too old', retryable: false };
      const url = await producer(accept, (_, say) => say(type, { error }));
      await using client = connect(url);
      expect(await Array.fromAsync(client.subscribe().items())).toEqual([
        { type: 'rejected', code: 'unsupported_version', detail: 'too old' },
      ]);
    },
  );
});
