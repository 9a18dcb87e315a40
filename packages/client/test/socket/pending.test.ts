import { describe, expect, it, onTestFinished, vi } from 'vitest';

import { connect as connectHttp } from '../../src/http/index.js';
import type { ClientError, SocketClientOptions, SocketSubscribeOptions } from '../../src/index.js';
import { cursor, serve, sessionEvents } from './agent-script.js';
import { collect, scripted, type ScriptedSocket, tick } from './scripted-socket.js';

/** Subscribes with `onPending`, and records each call as `requests | runs | gone`. */
function openPage(
  options: SocketSubscribeOptions = { from: 'all' },
  clientOptions?: SocketClientOptions,
) {
  const { client, clock, sockets, socket } = scripted(clientOptions, true);
  onTestFinished(() => client.close());
  const calls: string[] = [];
  const subscription = client.subscribe({
    onPending({ requests, runs, gone }) {
      calls.push([requests, runs, gone].map((list) => list.map(({ id }) => id).join()).join('|'));
    },
    ...options,
  });
  const make = sessionEvents('s');
  const turn = [make('run.started', { run: 'r' }), make('attention.requested', { run: 'r' })];
  const polls = () => sockets.flatMap((each) => each.frames('roster'));
  return {
    ...{ calls, clock, make, turn, socket, sockets, subscription },
    polls: () => polls().length,
    /** Lets time pass, and answers the latest roster request with these sessions. */
    async poll(ms: number, sessions: readonly string[], over = {}) {
      await clock.advance(ms);
      const asking = sockets.findLast((each) => each.frames('roster').length > 0)!;
      const entries = sessions.map((session) => ({ session }));
      asking.say({ type: 'roster', id: polls().at(-1)!.id, entries, ...over });
      await tick();
    },
  };
}

it('nothing is offered that the rest of the replay closes, and an idle page never polls', async () => {
  const page = openPage();
  const feed = serve(page.socket(), cursor('c9~0'), ...page.turn, cursor('c9~2'));
  await page.clock.advance(10_000);
  expect(page.calls).toEqual([]);
  feed.say(page.make('run.cancelled', { run: 'r' }), cursor('c9'));
  await page.clock.advance(10_000);
  expect(page.calls).toEqual(['||']);
  expect(page.sockets).toHaveLength(1);
});

it('each live change is reported once, and polling stops with the last end', async () => {
  const page = openPage();
  const feed = serve(page.socket(), cursor('c0'), ...page.turn, cursor('c1'));
  await page.poll(2000, ['s']);
  feed.say(
    page.make('attention.requested', { data: { respond_via: ['terminal'] } }),
    page.make('run.finished', { run: 'r', source: 'aep://other/agent/other' }),
    page.make('attention.answered', { subject: 's-1' }),
    page.make('session.ended'),
  );
  await page.clock.advance(20_000);
  expect(page.calls).toEqual(['||', '|s-0|', 's-1|s-0|', '|s-0|', '||']);
  expect(page.polls()).toBe(1);
  expect(page.sockets).toHaveLength(1);
});

it.each([
  ['replaces a silent socket', 0, 2],
  ["leaves alone a socket that's paused for a slow reader", 20, 1],
])("a roster that doesn't arrive %s", async (_, unread, sockets) => {
  const page = openPage({ from: 'all' }, { maxReceivedBytes: 20_000 });
  const feed = serve(page.socket(), ...page.turn, cursor('c1'));
  feed.say(...Array.from({ length: unread }, () => page.make('progress.status')));
  await page.clock.advance(31_000);
  expect(page.sockets).toHaveLength(sockets);
  expect(feed.closedWith !== undefined).toBe(sockets > 1);
});

it('an agent has gone after three rosters without it, and comes back', async () => {
  const page = openPage();
  serve(page.socket(), ...page.turn, cursor('c1'));
  for (const sessions of [['s'], [], [], ['s'], [], []]) await page.poll(2000, sessions);
  expect(page.calls).toEqual(['s-1|s-0|']);
  await page.poll(2000, ['other']);
  await page.poll(5000, ['s']);
  expect(page.calls).toEqual(['s-1|s-0|', '||s-0,s-1', 's-1|s-0|']);
});

it('a request from before a restart is never offered', async () => {
  const page = openPage();
  serve(page.socket(), ...page.turn, cursor('c1'));
  await page.poll(0, []);
  await page.poll(2000, []);
  expect(page.calls).toEqual(['||']);
  await page.poll(2000, []);
  expect(page.calls).toEqual(['||', '||s-0,s-1']);
});

it.each([{ truncated: true }, { type: 'error', code: 'unauthorized' }])(
  'a roster with %o says nothing about who has gone',
  async (over) => {
    const page = openPage();
    serve(page.socket(), ...page.turn, cursor('c1'));
    for (const ms of [0, 2000, 2000]) await page.poll(ms, [], over);
    expect(page.calls).toEqual(['s-1|s-0|']);
  },
);

it('nothing changes while the page is offline or catching up', async () => {
  const page = openPage();
  const feed = serve(page.socket(), ...page.turn, cursor('c1'));
  await page.poll(0, ['s']);
  await page.poll(2000, []);
  await page.poll(2000, []);
  feed.end();
  await page.clock.advance(10_000);
  expect(page.polls()).toBe(3);

  const next = serve(page.socket(), cursor('c1'), page.make('attention.requested'));
  next.say(page.make('attention.timeout', { subject: 's-2' }), cursor('c2'));
  await page.poll(2000, []);
  expect(page.polls()).toBe(4);
  expect(page.calls).toEqual(['s-1|s-0|']);
});

it.each<SocketSubscribeOptions>([
  { from: 'all', filter: '{"session":"s","type":"attention.requested"}' },
  { filter: { session: 's' } },
])('with %j, a second subscription brings the starts and ends', async (options) => {
  const page = openPage(options);
  const feed = serve(page.sockets[0]!, ...page.turn, cursor('c1'));
  expect(feed.frames('subscribe')).toMatchObject([
    { from: 'all', filter: { session: 's', type: expect.arrayContaining(['run.failed']) as [] } },
  ]);
  await page.poll(0, ['s']);
  expect(page.calls).toEqual(['s-1|s-0|']);
  expect(feed.frames('roster')).toHaveLength(1);
  page.subscription.close();
  expect(feed.closedWith).toBe(1000);
});

it('without cursors, a pause marks the end of the replay', async () => {
  const page = openPage();
  page.socket().greet();
  page.socket().say({ type: 'subscribed', id: 'events' });
  for (const event of [...page.turn, page.make('session.ended')]) {
    await page.clock.advance(200);
    page.socket().say(event);
  }
  expect(page.calls).toEqual([]);
  await page.clock.advance(300);
  expect(page.calls).toEqual(['||']);
});

it("a request is open until its agent ends it, whatever the tab's clock says", async () => {
  const page = openPage();
  const data = { respond_via: ['control'], expires_at: '1960-01-01T00:00:00Z' };
  const feed = serve(page.socket(), cursor('c0'), page.make('attention.requested', { data }));
  feed.say(page.make('attention.timeout', { subject: 's-2' }));
  expect(page.calls).toEqual(['||', 's-2||', '||']);
});

describe.each([
  ['its only subscription', { from: 'all' }, 0],
  ['the subscription that it reads', {}, 1],
  ['the subscription behind onPending', {}, 0],
] as const)('if a page loses %s', (_, options, lost) => {
  const loggedOut = (socket: ScriptedSocket) => {
    socket.rejectUpgrade(401);
    socket.end();
  };
  const userChanged = (socket: ScriptedSocket) => {
    socket.greet();
    socket.say({ type: 'error', id: 'events', code: 'user-changed' });
  };
  const down = (socket: ScriptedSocket) => socket.end();

  /** Shows a request, cuts the socket, and has `meet` answer the attempt to reconnect. */
  async function lose(meet: (socket: ScriptedSocket) => void, client?: SocketClientOptions) {
    const page = openPage({ ...options, onStatus: vi.fn() }, client);
    const outcome = Array.fromAsync(page.subscription).catch((error: ClientError) => error.code);
    for (const socket of page.sockets) serve(socket, cursor('c0'), ...page.turn);
    page.sockets[lost]!.end();
    await page.clock.advance(250);
    meet(page.socket());
    await tick();
    await page.clock.advance(100);
    return { ...page, outcome };
  }

  it.each([
    ['unauthorized', loggedOut, {}],
    ['user-changed', userChanged, {}],
    ['user-changed', userChanged, { retryRejected: true }],
  ])('to %s, its lists are emptied once (%#)', async (code, meet, client) => {
    const page = await lose(meet, client);
    expect(await page.outcome).toBe(code);
    expect(page.calls).toEqual(['||', '|s-0|', 's-1|s-0|', '||']);
  });

  it.each([
    ['an outage', down, {}],
    ['a refusal that it retries', loggedOut, { retryRejected: true }],
  ])('to %s, its lists stay, even once it closes', async (_, meet, client) => {
    const page = await lose(meet, client);
    page.subscription.close();
    await page.outcome;
    expect(page.calls).toEqual(['||', '|s-0|', 's-1|s-0|']);
  });
});

it('a subscription that is refused from the start has no lists to empty', async () => {
  const page = openPage();
  const read = collect(page.subscription);
  page.socket().rejectUpgrade(401);
  page.socket().end();
  await read.done;
  expect([read.types(), page.calls]).toEqual([['rejected'], []]);
});

it('an error in onPending ends the loop', async () => {
  const page = openPage({
    from: 'all',
    onPending() {
      throw new Error('no such element');
    },
  });
  serve(page.socket(), cursor('c0'));
  await expect(collect(page.subscription).done).rejects.toThrow('no such element');
});

it('the HTTP client says that onPending needs a WebSocket', () => {
  const options = { from: 'all', onPending: () => undefined } as never;
  expect(() => connectHttp('http://endpoint.test').subscribe(options)).toThrow(/WebSocket/);
});
