import { buildWire, tick } from '@aepkit/testkit';
import { fakeClock } from '@aepkit/testkit/fake-clock';
import { beforeEach, expect, it, onTestFinished, vi } from 'vitest';

import type { SocketClient, SocketClientOptions } from '../src/index.js';
import { createClient } from '../src/resume/index.js';
import { Warnings } from '../src/warnings.js';
import { collect, scripted, takeAll } from './socket/scripted-socket.js';

let warnings: string[];
beforeEach(() => {
  warnings = [];
  const spy = vi.spyOn(console, 'warn').mockImplementation((line: string) => warnings.push(line));
  return () => spy.mockRestore();
});

const ignore = () => undefined;
const loop = (events: AsyncIterable<unknown>) => void Array.fromAsync(events);
const expectWarnings = (...parts: string[]) =>
  expect(warnings).toEqual(parts.map((part): unknown => expect.stringContaining(part)));

function start(options?: SocketClientOptions) {
  const script = scripted({ minBackoffMs: 10, maxBackoffMs: 10, ...options });
  onTestFinished(() => script.client.close());
  async function cut(times: number) {
    for (let count = 0; count < times; count += 1) {
      for (const socket of script.sockets.splice(0)) socket.end();
      await tick();
      await script.clock.advance(10);
    }
  }
  return { ...script, cut };
}

type Use = (client: SocketClient) => unknown;

it.each<[string, string[], Use]>([
  ['a loop', ['withholding', 'gap: exhausted', 'invalid'], (client) => loop(client.subscribe())],
  [
    'a loop over metadata',
    ['gap: exhausted', 'invalid'],
    (client) => loop(client.subscribe({ capture: 'metadata' })),
  ],
  ['onStatus', [], (client) => loop(client.subscribe({ onStatus: ignore }))],
  ['items', [], (client) => collect(client.subscribe())],
])('with %s, the losses of two subscriptions print %j', async (_, expected, use) => {
  const { client, sockets } = start();
  use(client);
  use(client);
  for (const socket of sockets) {
    socket.greet();
    socket.say({ type: 'subscribed', id: 'events', withheld: true });
    for (const session of ['kim', 'lee']) {
      socket.say({
        type: 'replay-exhausted',
        sub: 'events',
        session,
        earliest: { epoch: 0, seq: 5 },
      });
    }
    socket.say({ ...buildWire().event, time: 'noon' });
  }
  await tick();
  expectWarnings(...expected);
});

it.each([
  ['not-listed', { resume: 'positions' }],
  ['dropped', { delivery: 'best_effort' }],
] as const)('the gap %s is a warning, unless the program asked for %j', (reason, options) => {
  new Warnings().checkLoss({ type: 'gap', reason }, options);
  expectWarnings();
  new Warnings().checkLoss({ type: 'gap', reason }, {});
  expectWarnings(reason);
});

it.each<[string, number, Use, SocketClientOptions?]>([
  ['a loop', 1, (client) => loop(client.subscribe())],
  ['a wait for opened', 1, (client) => client.subscribe().opened],
  ['onPending', 1, (client) => client.subscribe({ onPending: ignore })],
  ['onCommand', 1, ignore, { onCommand: ignore }],
  ['onStatus', 0, (client) => loop(client.subscribe({ onStatus: ignore }))],
  [
    "the client's onStatus",
    0,
    (client) => loop(client.subscribe()),
    { onCommand: ignore, onStatus: ignore },
  ],
  ['items', 0, (client) => collect(client.subscribe())],
])('with %s, a server that stays away prints %i warnings', async (_, count, use, options) => {
  const { client, cut } = start(options);
  use(client);
  await cut(10);
  expect(warnings).toHaveLength(count);
});

it('reconnects that succeed print nothing', async () => {
  const { client, sockets, cut } = start();
  loop(client.subscribe({ from: 'all' }));
  for (let count = 0; count < 5; count += 1) {
    sockets[0]!.greet();
    takeAll(sockets[0]!);
    await cut(2);
  }
  expectWarnings();
});

it('the streams of a client share one warning about an outage', async () => {
  const clock = fakeClock();
  const fail = () => Promise.reject(new Error('down'));
  await using client = createClient({ open: fail, post: fail });
  loop(client.subscribe());
  loop(client.subscribe());
  for (let count = 0; count < 10; count += 1) {
    await tick();
    await clock.advance(30_000);
  }
  expectWarnings('still trying to connect');
});

it('an onCommand that keeps failing prints one warning', async () => {
  const { sockets } = start({ onCommand: vi.fn().mockRejectedValue(new Error('no\ndatabase')) });
  const command = buildWire({ type: 'control.pause', seq: undefined, data: {} });
  sockets[0]!.greet();
  sockets[0]!.say(command, command);
  await tick();
  expectWarnings('onCommand failed: no database');
});

it('a rejection is a warning for a program that only has callbacks', async () => {
  const { client, sockets } = start({ onCommand: ignore });
  client.subscribe({ from: 'all', onPending: ignore });
  for (const socket of sockets) {
    socket.accept();
    socket.say({ type: 'error', code: 'unauthorized' });
  }
  await tick();
  expectWarnings("onCommand won't be called again", "onPending won't be called again");
});

it.each([false, true])(
  'a failed onPending warns unless a loop throws it (loop: %s)',
  async (hasLoop) => {
    const { client, sockets, clock } = start();
    const onPending = () => {
      throw new Error('no element');
    };
    const subscription = client.subscribe({ from: 'all', onPending });
    const errors = hasLoop ? [Array.fromAsync(subscription).catch(String)] : [];
    sockets[0]!.greet();
    takeAll(sockets[0]!);
    await clock.advance(1000);
    expect([...(await Promise.all(errors)), ...warnings]).toEqual([
      expect.stringContaining('no element'),
    ]);
  },
);
