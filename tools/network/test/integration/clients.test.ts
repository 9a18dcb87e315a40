// What every client promises when things go wrong. `checkBinding` covers the protocol itself.
import { getEventListeners } from 'node:events';

import { connect as connectMqtt } from '@aepkit/binding-mqtt/client';
import { connect as connectWeida } from '@aepkit/binding-weida/client';
import { connect as connectSocket } from '@aepkit/client';
import {
  connect as connectHttp,
  type PositionStore,
  type Retry,
  type SavedPosition,
} from '@aepkit/client/http';
import type { BatchOptions, Client } from '@aepkit/client/resume';
import { createId } from '@aepkit/envelope';
import { sealStored } from '@aepkit/envelope/internal';
import { HubError } from '@aepkit/hub';
import { RouteError } from '@aepkit/plugin';
import { connect as connectModel } from '@aepkit/subscription-model/client';
import { buildWire } from '@aepkit/testkit';
import { describe, expect, it, vi } from 'vitest';

import { DEPLOYMENTS, FAST, RATE_LIMIT, startEndpoint, token } from './endpoint.js';
import { startProxy } from './proxy.js';

const endpoint = await startEndpoint();
const WEB_CLIENTS = { HTTP: connectHttp, WebSocket: connectSocket };
const CLIENTS: Record<string, (options: BatchOptions, url?: string) => Client> = {
  HTTP: (options, url = endpoint.url) => connectHttp(url, { token, ...options }),
  WebSocket: (options, url = endpoint.url) => connectSocket(url, { token, ...options }),
  MQTT: (options) => connectMqtt(endpoint.mqtt, { token, ...options }),
  weida: (options) => connectWeida(endpoint.weida, options),
};
const FULL_DISK = new HubError('unavailable', 'the disk is full');

function newSession() {
  const session = createId();
  return {
    event: (seq: number) => buildWire({ id: `${session}-${seq}`, session, seq }),
    stored: async () => (await endpoint.read(session)).map(({ seq }) => seq),
  };
}

describe.each(Object.entries(CLIENTS))('the %s client', (_, connect) => {
  it('refuses a filter with an undefined value', async () => {
    await using client = connect({});
    const filter = { session: undefined as never };
    expect(() => client.subscribe({ filter })).toThrow('filter.session is undefined');
  });

  it('retries a failed send, reports the retry, and keeps the order of calls', async () => {
    const { event, stored } = newSession();
    const onRetry = vi.fn();
    endpoint.spyOnIngest().mockRejectedValueOnce(FULL_DISK);
    await using client = connect({ ...FAST, onRetry });
    await Promise.all([client.send([event(0), event(1)]), client.send(event(2))]);
    expect(await stored()).toEqual([0, 1, 2]);
    expect(onRetry).toHaveBeenCalledWith(expect.objectContaining({ attempt: 1 }));
  });

  it.each([
    [{ maxAttempts: 2 }, 2],
    [{ maxRetryMs: 1, minBackoffMs: 10 }, 1],
  ])('gives up at %o, and still works afterward', async (limit, attempts) => {
    const { event, stored } = newSession();
    const ingest = endpoint.spyOnIngest().mockRejectedValue(FULL_DISK);
    await using client = connect({ ...FAST, ...limit });
    await expect(client.send(event(0))).rejects.toMatchObject({ attempts, accepted: 0 });
    ingest.mockRestore();
    await vi.waitFor(() => client.send(event(1)), 20_000);
    expect(await stored()).toEqual([1]);
  });

  it.each(['aborted', 'closed'])(
    'waits as long as Retry-After says, unless it is %s',
    async (code) => {
      const proxy = await startProxy(endpoint.url);
      proxy.refuse = () => RATE_LIMIT;
      endpoint
        .spyOnIngest()
        .mockRejectedValue(
          new RouteError(429, 'rate-limited', 'slow down', { headers: RATE_LIMIT.headers }),
        );
      const retry = Promise.withResolvers<Retry>();
      const abort = new AbortController();
      await using client = connect({ ...FAST, onRetry: retry.resolve }, proxy.url);
      const sending = client.send(newSession().event(0), { signal: abort.signal });
      expect((await retry.promise).delayMs).toBeGreaterThanOrEqual(40_000);
      if (code === 'aborted') abort.abort();
      else void client.close();
      await expect(sending).rejects.toMatchObject({ code });
    },
  );

  it('names a rejected Event, and counts as accepted only what is stored', async () => {
    const { event, stored } = newSession();
    const negative = { ...event(1).event, seq: -1 };
    const json = JSON.stringify(negative);
    // Only a log's item gets past the client's own check.
    const invalid = sealStored(json);
    await using client = connect(FAST);
    const error = await client.send([event(0), invalid]).catch((thrown: unknown) => thrown);
    expect(error).toMatchObject({
      code: 'invalid-event',
      index: 1,
      accepted: (await stored()).length,
    });
  });

  it.each([
    ['its cursor', { damage: '', hasLoss: false }, ['missed']],
    [
      'its cursor after a loss, with a gap',
      { damage: '', hasLoss: true },
      ['stale-cursor', 'missed'],
    ],
    [
      'the start if its cursor is unknown',
      { damage: 'x', hasLoss: false },
      ['stale-cursor', 'before', 'missed'],
    ],
  ])('resumes at %s', async (_, { damage, hasLoss }, expected) => {
    const agent = createId();
    const send = (subject: string) =>
      client.send(buildWire({ id: createId(), session: createId(), agent, subject }));
    await using client = connect({});
    await send('before');
    const saved = Promise.withResolvers<string>();
    const positions = { load: () => [], save: vi.fn(), saveCursor: saved.resolve };
    const first = client.subscribe({ filter: { agent }, positions });
    await Promise.all([Array.fromAsync(first), saved.promise.then(() => first.close())]);
    if (hasLoss) await endpoint.loseEvents();
    await send('missed');

    const loadCursor = async () => damage + (await saved.promise);
    const seen = [];
    for await (const item of client
      .subscribe({ filter: { agent }, from: 'all', positions: { ...positions, loadCursor } })
      .items()) {
      if (item.type === 'gap') seen.push(item.reason);
      if (item.type === 'event') seen.push(item.event.subject);
      if (seen.length === expected.length) break;
    }
    expect(seen.sort()).toEqual(expected.toSorted());
  });

  it('gets each Event once across restarts, also one that arrives late', async () => {
    const { event } = newSession();
    const filter = { session: event(0).event.session! };
    await using client = connect({});
    let saved: readonly SavedPosition[] = [];
    let cursor: string | undefined;
    const positions: PositionStore = {
      load: () => saved,
      save: (changed) => void (saved = changed),
      loadCursor: () => cursor,
      saveCursor: (text) => void (cursor = text),
    };
    const first = client.subscribe({ filter, positions });
    const reading = Array.fromAsync(first);
    await expect.poll(() => cursor).toBeDefined();
    first.close();
    await reading;
    await client.send([0, 3, 1, 2, 4, 5, 6].map((seq) => event(seq)));

    const seen = [];
    while (seen.length < 5) {
      const subscription = client.subscribe({ filter, positions });
      for await (const { seq } of subscription) {
        seen.push(seq);
        subscription.close();
      }
    }
    expect(seen).toEqual([0, 3, 1, 2, 4]);
  });

  it('leaves no listener on a long-lived signal', async () => {
    const { signal } = new AbortController();
    await using client = connect({});
    await client.send(newSession().event(0), { signal });
    for await (const _ of client.subscribe({ from: 'all', signal })) break;
    expect(getEventListeners(signal, 'abort')).toEqual([]);
  });

  it('refuses to queue more than maxQueuedBytes', async () => {
    await using client = connect({ maxQueuedBytes: 10 });
    await expect(client.send(buildWire())).rejects.toMatchObject({ code: 'queue-full' });
  });
});

describe.each(Object.entries(WEB_CLIENTS))('behind a proxy, the %s client', (_, connect) => {
  it.each(Object.entries(DEPLOYMENTS))('keeps sending through %s', async (_, refusal) => {
    const { event, stored } = newSession();
    const proxy = await startProxy(endpoint.url);
    await using client = connect(proxy.url, { token, ...FAST });
    await client.send(event(0));
    proxy.refuse = () => (proxy.refusals < 3 ? refusal : undefined);
    proxy.cut();
    await client.send(event(1));
    expect(await stored()).toEqual([0, 1]);
  });

  it('looks up its address for each attempt, and sends extra headers', async () => {
    const proxy = await startProxy(endpoint.url);
    proxy.refuse = ({ headers }) => (headers['x-pass'] === '1' ? undefined : { status: 403 });
    const lookup = vi.fn(() => Promise.resolve({ url: proxy.url, token }));
    await using client = connect(lookup, {
      ...FAST,
      headers: { 'X-Pass': '1', Authorization: 'x' },
    });
    lookup.mockRejectedValueOnce(new Error('not yet'));
    await client.send(newSession().event(0));
    lookup.mockRejectedValueOnce(new Error('not yet'));
    expect(await client.subscribe().opened).toBe(true);
  });
});

it("the WebSocket client refuses live: false, since it couldn't end the loop", async () => {
  await using client = connectSocket(endpoint.url);
  expect(() => client.subscribe({ live: false } as object)).toThrow('@aepkit/client/http');
});

interface Reader {
  subscribe(): { items(): AsyncGenerator<{ type: string; status?: number }, void> };
  close(): Promise<void>;
}

const READERS: Record<string, (url: string, options: object) => Reader> = {
  ...WEB_CLIENTS,
  'subscription model': connectModel,
};

describe.each(Object.entries(READERS))('behind a proxy, the %s reader', (_, connect) => {
  async function subscribe() {
    const proxy = await startProxy(endpoint.url);
    const client = connect(proxy.url, { token, ...FAST });
    const items = client.subscribe().items();
    async function next(isWanted: (item: { type: string; status?: number }) => boolean) {
      for (;;) {
        const { value } = await items.next();
        if (value === undefined || isWanted(value)) return value;
      }
    }
    const outcome = async () =>
      (await next(({ type }) => type === 'open' || type === 'rejected'))?.type;
    return { proxy, next, outcome, [Symbol.asyncDispose]: () => client.close() };
  }

  it.each(Object.entries(DEPLOYMENTS))('reconnects after %s', async (_, refusal) => {
    await using reader = await subscribe();
    await reader.outcome();
    reader.proxy.refuse = () => (reader.proxy.refusals < 3 ? refusal : undefined);
    reader.proxy.cut();
    expect(await reader.outcome()).toBe('open');
  });

  it('gives up on a URL that has never worked', async () => {
    await using reader = await subscribe();
    reader.proxy.refuse = () => ({ status: 404 });
    expect(await reader.outcome()).toBe('rejected');
  });

  it('gives up when its token stops working', async () => {
    await using reader = await subscribe();
    await reader.outcome();
    reader.proxy.refuse = () => ({ status: 401 });
    reader.proxy.cut();
    expect(await reader.outcome()).toBe('rejected');
  });

  it('waits as long as Retry-After says', async () => {
    await using reader = await subscribe();
    reader.proxy.refuse = () => RATE_LIMIT;
    expect(await reader.next(({ status }) => status === 429)).toMatchObject({
      retryInMs: expect.toSatisfy((ms: number) => ms >= 40_000),
    });
  });
});
