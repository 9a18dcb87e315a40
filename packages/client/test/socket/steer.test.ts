import type { AepEvent } from '@aepkit/envelope';
import { validatePayload } from '@aepkit/taxonomy';
import { expect, it, onTestFinished, vi } from 'vitest';

import type { ClientError, SocketClient, SocketClientOptions } from '../../src/index.js';
import { cursor, serve, sessionEvents } from './agent-script.js';
import { scripted, tick } from './scripted-socket.js';

type Call = (client: SocketClient, request: AepEvent) => Promise<void>;
const allow: Call = (client, request) => client.respond(request, { option: 'allow' });
const cancel: Call = (client, request) => client.cancel(request);
const pause: Call = (client, request) => client.pause(request);

/** Makes a call about an open request, and lets its first attempt reach the endpoint. */
async function start(
  call: Call = allow,
  replay: readonly unknown[] = [cursor('c1')],
  options?: SocketClientOptions,
) {
  const { client, clock, sockets, socket } = scripted(options);
  onTestFinished(() => client.close());
  const make = sessionEvents('s');
  const request = make('attention.requested', { run: 'r' });
  let outcome = 'waiting';
  call(client, request).then(
    () => (outcome = 'accepted'),
    (error: ClientError) => (outcome = error.code),
  );
  const feed = serve(socket(), ...replay);
  await tick();

  const commands = () =>
    sockets.flatMap(({ sent }) => sent).filter((message) => 'aep' in message) as AepEvent[];
  const cause = () => commands().at(-1)!.id;
  return {
    ...{ client, clock, socket, sockets, feed, make, request, commands },
    outcome: () => tick().then(() => outcome),
    accept: (over = {}) => feed.say(make('control.accepted', { cause: cause(), ...over })),
    reject: (reason: string) =>
      feed.say(make('control.rejected', { cause: cause(), data: { reason } })),
    /** Lets time pass, while the endpoint confirms each attempt or refuses it with a code. */
    async pass(ms: number, code?: string) {
      for (let left = ms; left > 0; left -= 250) {
        if (code !== undefined) socket().say({ type: 'error', cause: cause(), code });
        socket().confirm();
        await tick();
        await clock.advance(250);
      }
    },
  };
}

it.each<[string, Call, object]>([
  ['an answer', allow, { subject: 's-0', cause: 's-0', data: { answer: { option: 'allow' } } }],
  [
    'a denial with a reason',
    (client, request) => client.respond(request, { option: 'deny', text: 'Too much' }),
    { capture: 'full', data: { answer: { option: 'deny', text: 'Too much' } } },
  ],
  ['a cancel', cancel, { type: 'control.cancel', run: 'r', data: { scope: 'run' } }],
  ['a pause', pause, { type: 'control.pause' }],
  ['a resume', (client, request) => client.resume(request), { type: 'control.resume' }],
])('%s resolves once the agent has accepted it, and unsubscribes', async (_, call, expected) => {
  const page = await start(call);
  await page.pass(250);
  expect(page.commands()).toMatchObject([{ session: 's', ...expected }]);
  expect(validatePayload(page.commands()[0]!)).toEqual([]);
  expect(await page.outcome()).toBe('waiting');

  page.accept();
  page.feed.say(page.make('session.ended'));
  expect(await page.outcome()).toBe('accepted');
  expect(page.feed.closedWith).toBe(1000);
  expect(page.sockets).toHaveLength(1);
});

it("a click doesn't depend on the client's own connection, which may be an earlier user's", async () => {
  const { client, socket, sockets } = scripted({ onStatus: () => undefined });
  onTestFinished(() => client.close());
  socket().rejectUpgrade(401);
  socket().end();
  await expect(client.roster()).rejects.toThrow();
  await tick();

  const make = sessionEvents('s');
  const paused = client.pause(make('session.started'));
  const click = serve(sockets[1]!);
  await tick();
  click.say(make('control.accepted', { cause: click.frames('control.pause')[0]!.id }));
  await paused;
  await expect(client.roster()).rejects.toMatchObject({ code: 'unauthorized' });
});

it('onRejected hears of a refused click', async () => {
  const onRejected = vi.fn();
  const page = await start(allow, [cursor('c1')], { onRejected });
  await page.pass(250, 'unauthorized');
  expect(onRejected.mock.calls).toMatchObject([
    [{ code: 'unauthorized', cause: page.commands()[0]!.id }],
  ]);
});

it.each([
  ['in a page, replaces a dead socket', true, 'dead', true],
  ['in a page, keeps a socket that answers', true, 'alive', false],
  ['in a page, leaves a slow handshake alone', true, 'opening', false],
  ["in a program, which may be busy, doesn't test its socket", false, 'dead', false],
])('after a click, a subscription %s', async (_, isPage, state, isReplaced) => {
  if (isPage) {
    vi.stubGlobal('document', Object.assign(new EventTarget(), { visibilityState: 'visible' }));
    onTestFinished(() => void vi.unstubAllGlobals());
  }
  const page = await start();
  page.client.subscribe();
  const watching = page.socket();
  if (state !== 'opening') serve(watching, cursor('c1'));
  page.accept();
  expect(await page.outcome()).toBe('accepted');
  if (state === 'alive') watching.say({ ...watching.frames('ping')[0], type: 'pong' });
  await page.clock.advance(3000);
  expect(page.socket() !== watching).toBe(isReplaced);
});

it('a subscription that is backing off reconnects once an answer has gone through', async () => {
  const page = await start();
  page.client.subscribe();
  const cut = page.socket();
  cut.end();
  await tick();
  expect(page.socket()).toBe(cut);
  page.accept();
  expect(await page.outcome()).toBe('accepted');
  expect(page.socket()).not.toBe(cut);
});

it("another source can't accept or end a request", async () => {
  const page = await start();
  const source = 'aep://other/agent/other';
  page.accept({ source });
  page.feed.say(page.make('attention.resolved', { source, subject: page.request.id }));
  await page.pass(15_000);
  expect(await page.outcome()).toBe('timeout');
});

it.each<[Call, string, string]>([
  [allow, 'invalid', 'invalid-answer'],
  [cancel, 'invalid', 'already-answered'],
  [allow, 'refused', 'not-allowed'],
  [allow, 'unauthorized', 'not-allowed'],
])("an agent's rejection has a code that a page can show (%#)", async (call, reason, code) => {
  const page = await start(call);
  page.reject(reason);
  expect(await page.outcome()).toBe(code);
});

it.each<[Call, string, object, string]>([
  [allow, 'attention.answered', { subject: 's-0' }, 'already-answered'],
  [allow, 'attention.answered', { subject: 'other' }, 'waiting'],
  [allow, 'run.cancelled', { run: 'r' }, 'already-answered'],
  [cancel, 'run.finished', { run: 'r' }, 'already-answered'],
  [cancel, 'run.finished', { run: 'other' }, 'waiting'],
  [cancel, 'attention.answered', { subject: 's-0' }, 'waiting'],
  [pause, 'run.finished', { run: 'r' }, 'waiting'],
  [pause, 'session.ended', {}, 'already-answered'],
])('only the end of its own target makes a call too late (%#)', async (call, type, over, code) => {
  const page = await start(call);
  page.feed.say(page.make(type, over));
  expect(await page.outcome()).toBe(code);
});

it('a session that has ended and started again can be paused', async () => {
  const page = await start(pause, []);
  page.feed.say(page.make('session.ended'));
  await tick();
  page.feed.say(page.make('session.started'), cursor('c1'));
  expect(await page.outcome()).toBe('waiting');
});

it('a busy agent is asked again with a new id, until the other answer shows', async () => {
  const page = await start();
  await page.pass(250);
  page.reject('busy');
  await page.pass(750);
  expect(new Set(page.commands().map(({ id }) => id)).size).toBe(2);
  page.feed.say(page.make('attention.answered', { subject: page.request.id }));
  page.reject('invalid');
  expect(await page.outcome()).toBe('already-answered');
});

it.each([
  ['ambiguous', 6000, 'waiting'],
  ['no-route', 3750, 'waiting'],
  ['no-route', 4500, 'agent-gone'],
  ['unauthorized', 250, 'not-allowed'],
  ['unsupported', 250, 'not-allowed'],
  ['something-new', 250, 'rejected'],
])('after %s for %d ms, the call is %s', async (code, ms, expected) => {
  const page = await start();
  await page.pass(ms, code);
  expect(await page.outcome()).toBe(expected);
  expect(new Set(page.commands().map(({ id }) => id)).size).toBe(1);
  expect(page.commands().length > 1).toBe(ms > 250);
});

it.each([
  ['ambiguous', 'several programs claim this session'],
  [undefined, 'it still might'],
])('a call that times out after %s says "%s"', async (code, expected) => {
  let message = '';
  const page = await start((...args) =>
    allow(...args).catch((error: Error) => void (message = error.message)),
  );
  // A claim that's only disputed for a while isn't to blame.
  await page.pass(1000, 'ambiguous');
  await page.pass(14_000, code);
  expect(message).toContain(expected);
});

it("an agent hasn't gone if a slow replay shows that it has finished", async () => {
  const page = await start(allow, []);
  await page.pass(5000, 'no-route');
  page.feed.say(page.make('session.ended'), cursor('c1'));
  expect(await page.outcome()).toBe('already-answered');
});

it('an agent that dies with the command is reported as gone', async () => {
  const page = await start();
  await page.pass(250);
  await page.pass(7000, 'no-route');
  expect(await page.outcome()).toBe('agent-gone');
});

it("the endpoint's outage doesn't count toward the time that an agent gets", async () => {
  const page = await start();
  await page.pass(250, 'no-route');
  page.feed.end();
  await page.clock.advance(5000);
  serve(page.socket(), cursor('c1'), cursor('c2'));
  await tick();
  expect(page.commands()).toHaveLength(2);
  page.socket().say({ type: 'error', cause: page.commands()[1]!.id, code: 'no-route' });
  expect(await page.outcome()).toBe('waiting');
});

it('a command is resent unchanged after a reconnect', async () => {
  const page = await start();
  page.socket().end();
  await page.pass(750);
  const next = serve(page.socket(), cursor('c1'));
  await tick();
  const [first] = page.commands();
  expect(page.commands()).toEqual([first, first]);
  next.say(page.make('control.accepted', { cause: first!.id }));
  expect(await page.outcome()).toBe('accepted');
});

it('a call fails when its signal aborts, or the client closes', async () => {
  const controller = new AbortController();
  const aborted = await start((client, run) => client.cancel(run, controller));
  controller.abort();
  expect(await aborted.outcome()).toBe('aborted');

  const closed = await start();
  await closed.client.close();
  expect(await closed.outcome()).toBe('closed');
});

it('a caller who may not subscribe is not allowed, and the wrong Event is a TypeError', async () => {
  const { client, socket, sockets } = scripted();
  onTestFinished(() => client.close());
  const event = sessionEvents('s')('session.started');
  await expect(allow(client, event)).rejects.toThrow(TypeError);
  await expect(cancel(client, event)).rejects.toThrow(TypeError);
  await expect(client.pause(undefined as never)).rejects.toThrow(/belongs to a session/);
  expect(sockets).toEqual([]);

  const paused = client.pause(event);
  socket().rejectUpgrade(401);
  socket().end();
  await expect(paused).rejects.toMatchObject({ code: 'not-allowed' });
});
