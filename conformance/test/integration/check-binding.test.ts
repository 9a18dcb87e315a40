import { connect as connectSocket } from '@aepkit/client';
import { connect as connectHttp } from '@aepkit/client/http';
import {
  type Client,
  ClientError,
  type Sendable,
  type SubscribeOptions,
} from '@aepkit/client/resume';
import { startCollector } from '@aepkit/collector';
import type { WireEvent } from '@aepkit/envelope';
import { isWireEvent } from '@aepkit/envelope/helpers';
import { reservePort } from '@aepkit/testkit';
import { expect, it } from 'vitest';

import { type Binding, type Caller, checkBinding } from '../../src/binding.js';

/** Some checks restart the collector on the same address. */
const start: Binding['start'] = async (settings) =>
  startCollector({ ...settings, port: settings.port || (await reservePort()) });

it.each([
  ['WebSocket', connectSocket],
  ['HTTP with SSE', connectHttp],
])('our binding for %s passes every check', async (_, connect) => {
  const results = await Array.fromAsync(checkBinding({ start, connect }));
  expect(results.filter(({ result }) => result !== 'passed')).toEqual([]);
});

type Mistake = (url: string, caller: Caller) => Client;

/** A client that changes the options of its subscriptions. */
const subscribing =
  (change: (options: SubscribeOptions) => SubscribeOptions): Mistake =>
  (url, caller) => {
    const client = connectHttp(url, caller);
    const subscribe = client.subscribe.bind(client);
    return Object.assign(client, { subscribe: (options = {}) => subscribe(change(options)) });
  };

/** A client that sends in another way. */
const sending =
  (send: (events: WireEvent[], original: Client['send']) => Promise<unknown>): Mistake =>
  (url, caller) => {
    const client = connectHttp(url, caller);
    const original = client.send.bind(client);
    return Object.assign(client, {
      send: (events: Sendable) => send([events].flat().filter(isWireEvent), original),
    });
  };

let secret = '';
/** A binding that does not pass the true caller on. */
const asMember: Mistake = (url, caller) => {
  secret = caller.token?.split('-')[1] ?? secret;
  return sending((events, send) => send(events))(url, { ...caller, token: `member-${secret}` });
};

const hidesErrors = sending((events, send) => send(events).catch(() => undefined));
const toEvents = (events: WireEvent[]) => events.map(({ event }) => event);

/** A mistake for each check, in their order. */
const MISTAKES: Record<string, Mistake> = {
  send: sending((events, send) => send(toEvents(events))),
  order: sending((events, send) => send(events.filter(({ event }) => event.seq !== 3))),
  duplicates: sending((events, send) =>
    send(toEvents(events).map((event) => ({ ...event, id: crypto.randomUUID() }))),
  ),
  'invalid-event': hidesErrors,
  'too-large': sending(() => Promise.reject(new ClientError('network', 'try again'))),
  subscribe: subscribing(({ filter: _, ...options }) => options),
  'invalid-filter': subscribing(({ filter: _, ...options }) => options),
  ceiling: subscribing(({ capture: _, ...options }) => options),
  replay: subscribing(({ from: _, ...options }) => options),
  gap: subscribing((options) => ({ ...options, from: 'all' })),
  'slow-reader': subscribing((options) => ({ ...options, signal: AbortSignal.abort() })),
  restart: sending((events, send) =>
    events[0]?.event.seq === 0 ? send(events) : Promise.reject(new Error('not connected')),
  ),
  close: hidesErrors,
  authentication: asMember,
  scopes: asMember,
  commands: hidesErrors,
  restrictions: asMember,
  senders: asMember,
  'own-sessions': asMember,
  'rate-limit': asMember,
  revocation: asMember,
};

it('each check fails for a binding with a mistake of its kind', async () => {
  const names = Object.keys(MISTAKES);
  const results: Record<string, string> = {};
  // The next check starts only when this loop asks for its result.
  const connect: Mistake = (url, caller) =>
    MISTAKES[names[Object.keys(results).length]!]!(url, caller);
  for await (const { name, result } of checkBinding({ start, connect })) results[name] = result;
  expect(results).toEqual(Object.fromEntries(names.map((name) => [name, 'failed'])));
});

it('the kit names a missing address and an unknown check, and skips a known one', async () => {
  const first = async (binding: Partial<Binding>) => {
    for await (const result of checkBinding({ start, connect: connectHttp, ...binding })) {
      return result;
    }
    return undefined;
  };
  await expect(first({ name: 'pigeon' })).rejects.toMatchObject({ code: 'not-advertised' });
  await expect(first({ skip: { sned: 'no' } })).rejects.toThrow(TypeError);
  expect(await first({ skip: { send: 'it only reads' } })).toMatchObject({
    result: 'skipped',
    detail: 'it only reads',
  });
});
