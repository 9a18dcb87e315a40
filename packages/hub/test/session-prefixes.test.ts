import type { Principal } from '@aepkit/access';
import type { WireEvent } from '@aepkit/envelope';
import { hasSessionPrefix } from '@aepkit/envelope/internal';
import { ReplayBuffer } from '@aepkit/replay-buffer';
import { buildSession, buildWire } from '@aepkit/testkit';
import { expect, it, vi } from 'vitest';

import {
  createHub,
  createRouter,
  type EventLog,
  type Hub,
  memoryLog,
  type PeerConnection,
  type SubscribeRequest,
} from '../src/index.js';
import { EVERYTHING, POST, settle, TestSink } from './support.js';

const OWN = ['kim', 'kim/1', 'kim/1/a/b/c', 'org/a/b/kim/1'];
const OTHERS = ['kimberly', 'kimberly/1', 'ki', 'ada/kim', 'org/a/b', 'org/a/b/ada/1'];
const ALL = [...OTHERS, ...OWN];

const limitedTo = (...sessionPrefixes: string[]): Principal => ({
  ...EVERYTHING,
  only: { sessionPrefixes },
});
const KIM = limitedTo('kim', 'kim/1', 'org/a/b/kim');
const eventsOf = (sessions: string[], count = 1): WireEvent[] =>
  sessions.flatMap((session) => buildSession(count, { session }));

/** Its log ignores hints, and keeps one Event of each session. */
function setUp() {
  const log = memoryLog(new ReplayBuffer({ perSession: 1 }));
  const replay = vi.fn<EventLog['replay']>((from, upTo) => log.replay(from, upTo));
  return { hub: createHub({ events: { ...log, replay }, commands: createRouter() }), replay };
}

async function subscribe(hub: Hub, request: Partial<SubscribeRequest> = {}, principal = KIM) {
  const sink = Object.assign(new TestSink(), { cursor: vi.fn(), gap: vi.fn() });
  const connection = hub.connect({ sink, principal });
  connection.subscribe({ id: 's', ...request });
  await settle();
  return { sink, connection, sessions: () => sink.events.map(({ event }) => event.session) };
}

function connect(hub: Hub, id: string, principal: Principal) {
  const capabilities = { control: { accepts: ['control.cancel'] } };
  const peer: PeerConnection = { id, principal, role: 'both', capabilities, send: vi.fn() };
  const connection = hub.connect({ sink: new TestSink(), principal, peer });
  const send = (events: WireEvent[]) =>
    hub.ingest(events, { principal, via: 'connection', connection: peer });
  return { connection, send };
}

it('a reader gets the live Events under its prefixes once, and no others', async () => {
  const { hub } = setUp();
  const kim = await subscribe(hub);
  const filtered = await subscribe(hub, { filter: { value: { session: ['kim/1', 'ki'] } } });
  const nothing = await subscribe(hub, {}, limitedTo());
  const everything = await subscribe(hub, {}, EVERYTHING);
  (await subscribe(hub)).connection.close();

  const sessionless = buildWire({ type: 'agent.heartbeat', session: undefined, seq: undefined });
  await hub.ingest([sessionless, ...eventsOf(ALL)], POST);
  expect([kim, filtered, nothing, everything].map(({ sessions }) => sessions())).toEqual([
    OWN,
    ['kim/1'],
    [],
    [undefined, ...ALL],
  ]);
});

it.each<[string, Partial<SubscribeRequest>, string[]]>([
  ['all', { from: 'all' }, []],
  ['positions', { from: ALL.map((session) => ({ session, epoch: 0, seq: 0 })) }, OWN],
])("a replay of %s has only the reader's Events and gap markers", async (_, request, gaps) => {
  const { hub, replay } = setUp();
  await hub.ingest(eventsOf(ALL, 3), POST);
  const { sink, sessions } = await subscribe(hub, request);
  expect(sessions()).toEqual(OWN);
  expect(sink.markers.map(({ session }) => session)).toEqual(gaps);
  expect(replay.mock.lastCall?.[2]).toEqual(KIM.only);
});

it("a replay from a cursor has only the reader's Events", async () => {
  const { hub } = setUp();
  const cursor = (await subscribe(hub, { cursor: '' })).sink.cursor.mock.calls[0]?.[0] as string;
  await hub.ingest(eventsOf(ALL), POST);
  expect((await subscribe(hub, { cursor })).sessions()).toEqual(OWN);
});

it("a reader isn't told of a loss in someone else's session", async () => {
  const { hub } = setUp();
  const { sink } = await subscribe(hub, { cursor: '' });
  await hub.missed(EVERYTHING, { session: 'kimberly', epoch: 0, seq: 5 });
  expect(sink.gap).not.toHaveBeenCalled();
  await hub.missed(EVERYTHING, { session: 'kim/1', epoch: 0, seq: 5 });
  expect([sink.gap.mock.calls.length, sink.markers]).toEqual([1, []]);
});

it.each(['kimberly', undefined])("a caller can't write to the session %s", async (session) => {
  const from = { principal: KIM, via: 'post' } as const;
  const { hub } = setUp();
  await hub.ingest(eventsOf(OWN), from);
  const event = buildWire({
    type: session ? 'session.started' : 'agent.heartbeat',
    session,
    seq: session ? 0 : undefined,
  });
  const code = session ? 'unauthorized' : 'invalid-event';
  await expect(hub.ingest([event], from)).rejects.toMatchObject({ code });
});

it("the roster has only the caller's sessions, while they're claimed", async () => {
  const { hub } = setUp();
  const agent = connect(hub, 'agent', EVERYTHING);
  await agent.send(eventsOf(ALL));
  const { connection } = connect(hub, 'kim', KIM);
  expect(
    connection
      .roster()
      ?.map(({ session }) => session)
      .sort(),
  ).toEqual(OWN);
  agent.connection.close();
  expect(connection.roster()).toEqual([]);
});

it("a command for someone else's session is refused alike, whether or not it exists", async () => {
  const { hub } = setUp();
  await connect(hub, 'agent', EVERYTHING).send(eventsOf(ALL));
  const kim = connect(hub, 'kim', KIM);
  const cancel = (session: string) =>
    kim.send([buildWire({ type: 'control.cancel', session, seq: undefined, data: undefined })]);
  await cancel('kim/1');
  const existing = await cancel('kimberly/1').catch(String);
  expect(existing).toContain('restricted');
  expect(await cancel('kimberly/2').catch(String)).toBe(existing);
});

it.each([
  ['everything', EVERYTHING, ['kim/', 'kim/1'], ['kim', 'kim/1', 'kim/1/a/b/c']],
  ['a wider prefix', KIM, ['kim/1/a', 'ada'], ['kim/1/a/b/c']],
  ['a narrower prefix', KIM, ['org'], ['org/a/b/kim/1']],
  ['some sessions', { ...EVERYTHING, only: { session: ['kim/1', 'ki'] } }, ['kim'], ['kim/1']],
])('requested prefixes narrow a reader who may read %s', async (_, reader, prefixes, expected) => {
  const { hub, replay } = setUp();
  const live = await subscribe(hub, { prefixes }, reader);
  await hub.ingest(eventsOf(ALL), POST);
  const stored = await subscribe(hub, { prefixes, live: false }, reader);

  expect(live.sessions()).toEqual(expected);
  expect(stored.sessions().sort()).toEqual(expected);
  const hinted = replay.mock.lastCall?.[2]?.sessionPrefixes ?? [''];
  expect(ALL.filter((session) => hasSessionPrefix(session, hinted))).toEqual(
    expect.arrayContaining(expected),
  );
});

it.each([
  ['unauthorized', KIM, ['kimberly']],
  ['unauthorized', { ...EVERYTHING, only: { session: ['kimberly'] } }, ['kim']],
  ...[null, 'kim', [], [''], ['kim', 7], ['\ud800'], Array(101).fill('kim')].map(
    (prefixes): [string, Principal, unknown] => ['invalid-filter', EVERYTHING, prefixes],
  ),
])('unusable prefixes are refused as %s (%#)', async (code, reader, prefixes) => {
  await expect(subscribe(setUp().hub, { prefixes }, reader)).rejects.toMatchObject({ code });
});
