// What keeps the users of one app from hurting it, or each other.
import { connect } from '@aepkit/client';
import { connect as connectHttp } from '@aepkit/client/http';
import { createEmitter } from '@aepkit/emitter';
import { type AepEvent, createId, parseEvent } from '@aepkit/envelope';
import { callbackSink } from '@aepkit/hub';
import { buildWire, rawClient, upgradeRequest } from '@aepkit/testkit';
import { expect, it, onTestFinished, vi } from 'vitest';

import { createServer, type Login, type ServerOptions } from '../src/index.js';

const token = 'a-token-of-the-tests';
const asUser = (name: string) =>
  ({ name, scopes: ['observe', 'control'], sessions: [`acme/${name}`] }) as const;
const login: Login = ({ headers }) => asUser(headers.get('cookie') ?? '');

/** Starts an app whose users share a team, and one emitter. */
async function start(options: ServerOptions = { login }) {
  const aep = createServer(options);
  onTestFinished(aep.close);
  const url = await aep.listen(0);
  const { transport } = aep;
  const emitter = createEmitter({
    agent: 'support',
    ceiling: 'full',
    transport,
  });

  /** Opens a tab that calls itself the manager, with a request waiting in it. */
  async function openChat(name: string) {
    const client = connect(url, {
      token,
      headers: { cookie: name },
      identity: { agent: 'manager' },
    });
    onTestFinished(() => client.close());
    const session = await emitter.session({ prefix: `acme/${name}` });
    session.ask('May I?').catch(() => undefined);
    async function find(type: string): Promise<AepEvent> {
      const filter = { session: session.name, type };
      for await (const event of client.subscribe({ from: 'all', filter })) return event;
      throw new Error('the subscription has ended');
    }
    const request = await find('attention.requested');
    function resume(more: object = {}) {
      const command = { id: createId(), type: 'control.resume', session: session.name, data: {} };
      return client.command(buildWire({ ...command, seq: undefined, ...more }));
    }
    return { client, session, request, find, resume };
  }
  return { aep, url, emitter, openChat };
}

/** Stops the clock of the limit, and returns a function that moves it. */
function stopClock() {
  vi.useFakeTimers({ toFake: ['performance'] });
  onTestFinished(() => void vi.useRealTimers());
  return (ms: number) => vi.advanceTimersByTime(ms);
}

it("Kim's answer is recorded as Kim's, whatever her browser claims", async () => {
  const { client, request, find } = await (await start()).openChat('kim');
  await client.respond(request, { option: 'allow' });
  expect((await find('control.attention.respond')).agent).toBe('manager');
  expect((await find('attention.answered')).data?.by).toBe('kim');
});

it("a user's large command is refused before it's stored, and they're told why", async () => {
  const { aep, openChat } = await start();
  const { client, request } = await openChat('ada');
  const { ingested } = aep.hub.stats();
  const deny = (length: number) =>
    client.respond(request, { option: 'deny', text: 'x'.repeat(length) });
  await expect(deny(1e6)).rejects.toMatchObject({
    reason: 'limit-exceeded',
    message: expect.stringContaining('Send a smaller one'),
  });
  expect(aep.hub.stats().ingested).toBe(ingested);
  await deny(50_000);
});

it("a flood of commands stops in all of its sender's tabs for a while, and a colleague can still allow", async () => {
  const advance = stopClock();
  const { openChat } = await start();
  const [kim, ada, otherTab] = [
    await openChat('kim'),
    await openChat('ada'),
    await openChat('ada'),
  ];
  const outcomes = await Promise.all(Array.from({ length: 500 }, () => ada.resume()));
  expect(outcomes.filter(({ type }) => type === 'sent').length).toBeGreaterThan(300);
  expect(await otherTab.resume()).toMatchObject({
    code: 'limit-exceeded',
    detail: expect.stringContaining('Try again in 1 s'),
  });

  await kim.client.respond(kim.request, { option: 'allow' });
  advance(1000);
  expect((await ada.resume()).type).toBe('sent');
});

it("a user's commands for an agent that's away don't count, and a quiet hour isn't saved up", async () => {
  const advance = stopClock();
  const { resume } = await (await start({ login, maxCommandBytesPerMinute: 1000 })).openChat('kim');
  for (let count = 0; count < 3; count += 1) {
    expect(await resume({ session: 'acme/kim/gone' })).toMatchObject({ code: 'no-route' });
  }
  advance(3_600_000);
  expect([await resume(), await resume()]).toMatchObject([
    { type: 'sent' },
    { code: 'limit-exceeded' },
  ]);
});

it("a user's command counts even if it's refused for borrowing an id", async () => {
  stopClock();
  const { resume, request } = await (
    await start({ login, maxCommandBytesPerMinute: 1000 })
  ).openChat('ada');
  const { source, id } = request;
  expect([await resume({ source, id }), await resume()]).toMatchObject([
    { code: 'unauthorized' },
    { code: 'limit-exceeded' },
  ]);
});

it("the whitespace around a user's command counts toward their limit", async () => {
  const { aep } = await start({ login: () => asUser('ada') });
  const header = (name: string) => ({ host: 'shop' })[name];
  const ada = await aep.backend.admit({ header, encrypted: true });
  const tab = ada.connect({ role: 'consumer', send: vi.fn() }, callbackSink(vi.fn()));
  const { json } = buildWire({ type: 'control.resume', seq: undefined, data: {} });
  await expect(tab.ingest([parseEvent(json.padEnd(1e6))])).rejects.toMatchObject({
    code: 'limit-exceeded',
  });
});

it("the reason for a user's stop can't forge a line in the app's log", async () => {
  const { session, resume } = await (await start()).openChat('ada');
  await resume({
    type: 'control.cancel',
    capture: 'full',
    data: { scope: 'session', reason: 'a\nb' },
  });
  expect(session.signal.reason).toMatchObject({ message: 'a b' });
});

it.each<ServerOptions>([{ token }, { login, maxCommandBytesPerMinute: Infinity }])(
  "commands aren't limited with %o",
  async (options) => {
    const { resume } = await (await start(options)).openChat('kim');
    expect((await resume({ data: { pad: 'x'.repeat(300_000) } })).type).toBe('sent');
  },
);

it("users who hold every connection don't keep the app's own agent out", async () => {
  const { url, emitter } = await start({ login, maxConnections: 1 });
  await using client = connectHttp(url, { headers: { cookie: 'ada' } });
  await client.subscribe().opened;
  (await emitter.session()).emit('session.started', { data: {} });
  expect(await emitter.flush()).toMatchObject({ done: true, lost: 0 });
});

it.each([
  ['a socket', connect],
  ['a stream', connectHttp],
])('%s that reconnects as someone else ends with user-changed', async (_, open) => {
  let name = 'kim';
  const { aep, url, emitter } = await start({ login: () => asUser(name) });
  await using client = open(url, { minBackoffMs: 1 });
  const subscription = client.subscribe();
  const events = subscription[Symbol.asyncIterator]();
  await subscription.opened;
  const startSession = async () =>
    (await emitter.session({ prefix: `acme/${name}` })).emit('session.started', { data: {} });
  const id = await startSession();
  expect((await events.next()).value).toMatchObject({ id });

  name = 'ada';
  aep.logout('kim');
  await startSession();
  await expect(events.next()).rejects.toMatchObject({ code: 'user-changed' });
});

it('a tab that never answers holds up a shutdown for only three seconds', async () => {
  const { aep, url } = await start();
  const tab = await rawClient(Number(new URL(url).port));
  onTestFinished(tab.destroy);
  tab.write(upgradeRequest('/socket', ['Cookie: ada']));
  await tab.until(/^HTTP\/1\.1 101 /);
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  onTestFinished(() => void vi.useRealTimers());
  const closing = aep.close();
  await tab.until(/shutdown/);
  vi.advanceTimersByTime(3000);
  await expect(closing).resolves.toBeUndefined();
});
