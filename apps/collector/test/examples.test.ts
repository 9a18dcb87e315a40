// The examples in AEP-0003, in the subscription model and in our guide to it, sent as they're
// printed to both servers by a peer that uses none of our code.
import { on, once } from 'node:events';
import { readFile } from 'node:fs/promises';

import { discover } from '@aepkit/client/http';
import { parseEvent } from '@aepkit/envelope';
import { startRelay } from '@aepkit/relay';
import { buildWire, type EventOverrides, tempDir } from '@aepkit/testkit';
import { describe, expect, it, onTestFinished } from 'vitest';

import { post, start } from './support.js';

const GUIDE = new URL('../../../docs/kit/subscriptions.md', import.meta.url);
const SAMPLES = new URL('../../../docs/examples/events.jsonl', import.meta.url);

const TOKEN = 'a-token-that-is-long-enough-for-this-test';
const AUTHORIZATION = { authorization: `Bearer ${TOKEN}` };
const SETTINGS = { port: 0, subscriptions: true, token: TOKEN, 'shutdown-ms': 0 };

const SERVERS = {
  async relay() {
    const relay = await startRelay(SETTINGS);
    onTestFinished(() => relay.close());
    return relay.url;
  },
  async collector() {
    const data = await tempDir();
    onTestFinished(data.remove);
    return (await start({ ...SETTINGS, data: data.path })).url;
  },
};

const HELLO = `{
  "type": "hello",
  "versions": ["0.1"],
  "role": "emitter",
  "identity": { "agent": "claude-code", "instance": "host-a/7c1f", "card": null },
  "capabilities": {
    "emits": ["session", "run", "tool", "attention", "error"],
    "capture": ["none", "metadata", "redacted"],
    "control": { "accepts": ["control.attention.respond"], "ack_window_ms": 10000 },
    "replay": { "buffer": 10000, "all": true },
    "filters": ["attr-match"],
    "experimental": {}
  }
}`;

const SUBSCRIBE = `{ "type": "subscribe", "id": "sub-1",
  "filter": { "type": ["attention.*"], "severity": { "gte": "notice" } },
  "from": [ { "session": "s_8f2c", "epoch": 3, "seq": 187 } ],
  "capture": "metadata" }`;

const DISCOVERY = {
  aep: ['0.1'],
  role: 'collector',
  endpoints: { events: '/events', stream: '/stream', socket: '/socket' },
  capabilities: {
    filters: ['attr-match'],
    replay: { buffer: 10000, all: true },
    capture: ['none', 'metadata', 'redacted'],
    control: { accepts: [] },
    roster: {},
    experimental: {},
  },
};

const MODEL_FILTER = {
  types: ['memory.*', 'context.*'],
  source: ['memory:main'],
  target: 'agent:researcher',
  topic: 'tasks.task_01',
  session_id: 'sess_01',
  conversation_id: 'conv_01',
  task_id: 'task_01',
  from_cursor: 'stream_01:42',
  delivery_mode: 'at_least_once',
};

async function send(url: string, ...events: (EventOverrides & Record<string, unknown>)[]) {
  const wires = events.map((members) => buildWire({ data: undefined, ...members }));
  expect(await post(url, wires, AUTHORIZATION)).toBe(202);
}

async function dial(url: string, path: string, protocol?: string) {
  const socket = new WebSocket(
    `${url.replace('http', 'ws')}${path}?access_token=${TOKEN}`,
    protocol,
  );
  onTestFinished(() => socket.close());
  const inbox = on(socket, 'message');
  await once(socket, 'open');
  const nextText = async () => ((await inbox.next()).value as [{ data: string }])[0].data;
  const next = async () => JSON.parse(await nextText()) as Record<string, unknown>;
  const write = (text: string) => socket.send(text);
  function ask(text: string) {
    write(text);
    return next();
  }
  return { write, nextText, next, ask };
}

describe.each(Object.entries(SERVERS))('the examples of AEP-0003, on a %s', (role, launch) => {
  const inSession = { session: 's_8f2c', agent: 'claude-code', epoch: 3 };

  async function consumer(url: string) {
    const socket = await dial(url, '/socket');
    await socket.ask(HELLO.replace('"emitter"', '"consumer"'));
    return socket;
  }

  it('the discovery document has the members of §3.4, and another version gets 426', async () => {
    const url = await launch();
    const { capture: _depends, control: _alsoDepends, ...capabilities } = DISCOVERY.capabilities;
    for (const path of ['/events', '/.well-known/aep']) {
      const document: unknown = await (await fetch(url + path)).json();
      expect(document).toMatchObject({ ...DISCOVERY, role, capabilities });
    }
    const headers = { ...AUTHORIZATION, 'aep-version': '1.0', 'content-type': 'application/json' };
    const response = await fetch(`${url}/events`, { method: 'POST', headers, body: '{}' });
    expect([response.status, await response.json()]).toMatchObject([426, { versions: ['0.1'] }]);
  });

  it('the hello of §4 leads to the roster of §4.1', async () => {
    const url = await launch();
    const emitter = await dial(url, '/socket');
    expect(await emitter.ask(HELLO)).toMatchObject({ type: 'hello', versions: ['0.1'] });
    const watcher = await consumer(url);
    await watcher.ask('{ "type": "subscribe", "id": "all", "filter": {} }');
    emitter.write(buildWire(inSession).json);
    await watcher.next();

    expect(await watcher.ask('{ "type": "roster", "id": "r-1" }')).toMatchObject({
      type: 'roster',
      id: 'r-1',
      entries: [
        {
          session: 's_8f2c',
          agent: 'claude-code',
          instance: 'host-a/7c1f',
          control: { accepts: ['control.attention.respond'], ack_window_ms: 10000 },
          emits: ['session', 'run', 'tool', 'attention', 'error'],
        },
      ],
    });
    expect(await emitter.ask('{ "type": "ping", "t": 1 }')).toEqual({ type: 'pong', t: 1 });
  });

  it('the filters of §6.2 and §6.3 select their Events', async () => {
    const url = await launch();
    await send(
      url,
      { id: 'a', type: 'error.raised', severity: 'notice' },
      { id: 'b', type: 'attention.requested', severity: 'info' },
      { id: 'c', type: 'tool.denied', ...inSession },
      { id: 'd', type: 'x.acme.fact.added' },
    );
    async function select(filter: string) {
      const query = new URLSearchParams({ filter, from: 'all', live: '0' }).toString();
      const response = await fetch(`${url}/stream?${query}`, { headers: AUTHORIZATION });
      const ids = (await response.text()).match(/(?<="id":")\w/g) ?? [];
      return response.ok ? ids.toSorted().join('') : response.status;
    }
    const expected = {
      '{ "type": ["attention.*", "error.*"], "severity": { "gte": "notice" } }': 'a',
      '{ "session": "s_8f2c" }': 'c',
      '{ "agent": ["claude-code", "codex"], "type": "tool.denied" }': 'c',
      '{ "type": "x.acme.*" }': 'd',
      '{}': 'abcd',
      '{ "type": "*" }': 400,
    };
    for (const [filter, ids] of Object.entries(expected)) {
      expect(await select(filter), filter).toBe(ids);
    }
  });

  it('the subscribe frame of §6.5 resumes after its position', async () => {
    const url = await launch();
    const request = { ...inSession, type: 'attention.requested', severity: 'notice' } as const;
    await send(
      url,
      { ...request, seq: 187 },
      { ...request, seq: 188, severity: 'info' },
      { ...request, seq: 189, capture: 'full' },
    );
    const socket = await consumer(url);
    expect(await socket.ask(SUBSCRIBE)).toEqual({ type: 'subscribed', id: 'sub-1' });
    expect(await socket.next()).toMatchObject({ seq: 189, capture: 'metadata' });
  });
});

it('our client reads the discovery document of AEP-0003 §3.4', async () => {
  const fetch = () => Promise.resolve(Response.json(DISCOVERY));
  expect(await discover('http://127.0.0.1:1', { fetch })).toMatchObject({
    endpoints: { socket: expect.stringMatching(/\/socket$/) },
    capabilities: DISCOVERY.capabilities,
  });
});

describe.each(Object.entries(SERVERS))(
  'the examples of the subscription model, on a %s',
  (role, launch) => {
    const envelope = {
      aep_version: '0.1',
      id: 'm',
      source: 'agent:researcher',
      created_at: '2026-07-09T10:00:00Z',
    };
    const rejection = (type: string, message: string) => ({
      type,
      payload: { error: { message: expect.stringContaining(message), retryable: false } },
    });

    async function openSession() {
      const url = await launch();
      const socket = await dial(url, '/subscriptions', 'aep-0.1');
      const say = (type: string, payload: object) =>
        socket.ask(JSON.stringify({ ...envelope, type, payload }));
      await say('session.opened', { session_id: 'mine', version: '0.1' });
      return {
        url,
        ...socket,
        say,
        subscribe: (filter: object) => say('subscription.requested', filter),
      };
    }

    it('the example filter is told why it would stay silent, and works with AEP types', async () => {
      const { url, subscribe, next } = await openSession();
      expect(await subscribe(MODEL_FILTER)).toMatchObject(
        rejection('subscription.rejected', 'only has AEP Events'),
      );

      const delivery_mode = role === 'relay' ? 'best_effort' : MODEL_FILTER.delivery_mode;
      const filter = { ...MODEL_FILTER, types: ['x.acme.memory.*'], delivery_mode };
      expect(await subscribe(filter)).toMatchObject(
        rejection('subscription.rejected', 'cursor not available'),
      );

      expect(await subscribe({ ...filter, from_cursor: undefined })).toMatchObject({
        type: 'subscription.created',
      });
      const { target, topic, session_id, conversation_id, task_id } = MODEL_FILTER;
      await send(url, {
        type: 'x.acme.memory.added',
        source: 'memory:main',
        session: session_id,
        run: task_id,
        target,
        topic,
        conversationid: conversation_id,
      });
      expect(await next()).toMatchObject({
        target,
        topic,
        conversation_id,
        delivery: { mode: delivery_mode },
      });
    });

    it.each([
      ['*', 'tool.failed'],
      ['tool.call.*', 'tool.call.progress'],
      ['tool.*.progress', 'tool.any.progress'],
    ])('the pattern %s matches %s', async (types, type) => {
      const { url, subscribe, next } = await openSession();
      await subscribe({ types });
      await send(url, { type });
      expect(await next()).toMatchObject({ type });
    });

    it('the lifecycle messages look as printed', async () => {
      const { subscribe, say } = await openSession();
      const message = 'subscription must include at least one filter criterion';
      expect(await subscribe({})).toMatchObject({
        type: 'subscription.rejected',
        payload: {
          filter: {},
          error: { code: 'subscription_rejected', message, retryable: false },
        },
      });
      const filter = { target: 'agent:researcher' };
      const payload = { subscription_id: 'sub_0001' };
      expect(await subscribe(filter)).toMatchObject({
        type: 'subscription.created',
        payload: { ...payload, filter, created_at: expect.any(String), expires_at: null },
      });
      expect(await say('subscription.cancelled', payload)).toMatchObject({
        type: 'subscription.cancelled',
        payload,
      });
    });

    it("the examples that can't work here are each told why", async () => {
      const { ask, say, subscribe } = await openSession();
      for (const types of ['memory.*', 'task.progress']) {
        expect(await subscribe({ types, target: 'agent:researcher' })).toMatchObject(
          rejection('subscription.rejected', 'only has AEP Events'),
        );
      }
      expect(
        await ask(
          '{ "type": "subscription.cancelled", "payload": { "subscription_id": "sub_0001" } }',
        ),
      ).toMatchObject(rejection('event.rejected', 'id, type, source, created_at and payload'));
      expect(await say('memory.fact.added', {})).toMatchObject(
        rejection('event.rejected', "doesn't accept any"),
      );
    });
  },
);

it('the exchange in the guide to /subscriptions goes as printed', async () => {
  const url = await SERVERS.collector();
  const samples = (await readFile(SAMPLES, 'utf8')).trim().split('\n');
  await post(
    url,
    samples.map((line) => parseEvent(line)),
    AUTHORIZATION,
  );
  const socket = await dial(url, '/subscriptions', 'aep-0.1');

  const lines = (await readFile(GUIDE, 'utf8')).match(/^[<>] \{.*/gm) ?? [];
  expect(lines).not.toEqual([]);
  for (const line of lines) {
    const text = line.slice(2);
    if (line.startsWith('>')) {
      socket.write(text);
      continue;
    }
    const pattern = text.replace(/[.[\]{}]/g, '\\$&').replaceAll('…', '.*');
    expect(await socket.nextText()).toMatch(new RegExp(`^${pattern}$`));
  }
});
