import { memoryLog } from '@aepkit/hub';
import { ReplayBuffer } from '@aepkit/replay-buffer';
import { buildSession, buildWire } from '@aepkit/testkit';
import { describe, expect, it, vi } from 'vitest';

import { serve, take } from './support.js';

it.each(['at_least_once', 'replayable'] as const)(
  'a log in memory refuses %s, and names the collector [S-080]',
  async (delivery) => {
    const { subscribe } = await serve(memoryLog());
    await expect(Array.fromAsync(subscribe({ delivery, live: false }))).rejects.toThrow(
      'use a collector',
    );
  },
);

it("a consumer without a token is told that text is withheld, unless it didn't want any", async () => {
  const { replay, authorize } = await serve(memoryLog(), 'metadata');
  expect(await replay()).toEqual(['withheld']);
  expect(await replay('earliest', { capture: 'metadata' })).toEqual([]);
  expect(
    await replay('earliest', {}, await authorize({ name: 'ann', scopes: ['observe'] })),
  ).toEqual([]);
});

it('a log without senders refuses a token that is limited to its own sessions', async () => {
  const { subscribe, authorize } = await serve(memoryLog());
  const headers = await authorize({ name: 'ann', scopes: ['observe'], ownSessions: true });
  await expect(Array.fromAsync(subscribe({ live: false }, headers))).rejects.toThrow(
    'own sessions',
  );
});

it('a live consumer gets all of a batch that is larger than the buffer', async () => {
  const log = memoryLog(new ReplayBuffer({ perSession: 2 }));
  const subscription = (await serve(log)).subscribe();
  await subscription.opened;
  await log.append(buildSession(4));
  const messages = await take(subscription, 4);
  expect(messages.map(({ delivery }) => delivery?.sequence)).toEqual([1, 2, 3, 4]);
});

it.each([0, 3])(
  'an eviction %i Events after the cursor is reported as a gap [S-098]',
  async (count) => {
    const log = memoryLog(new ReplayBuffer({ perSession: 3 }));
    const { head, replay } = await serve(log);
    const cursor = await head();
    await log.append([...buildSession(count), ...buildSession(4, { session: 'a' })]);
    const filter = { types: '*', session_id: 'a' };
    expect(await replay(cursor, { filter })).toEqual(['gap', 'a', 'a', 'a']);
    expect(await replay('earliest', { filter })).toEqual(['a', 'a', 'a']);
  },
);

/** Returns the cursor of a worker that stops after the first Event left in a full log. */
async function stopInBacklog() {
  const log = memoryLog(new ReplayBuffer({ perSession: 4 }));
  const { subscribe, replay } = await serve(log);
  const events = buildSession(8, { session: 'a' });
  await log.append(events.slice(0, 6));
  const [first] = await take(subscribe({ from: 'all' }), 1);
  const overtake = () => log.append(events.slice(6));
  return { cursor: first!.delivery!.cursor!, replay, overtake };
}

describe.each([
  ['a cursor', (cursor: string) => cursor],
  ['an older cursor with a ~ part', (cursor: string) => cursor.replace(/^(\d+)@/, '$1~6@')],
])('%s from the middle of a backlog', (_, toSaved) => {
  it('gets a gap if retention has passed it in the meantime [S-098]', async () => {
    const { cursor, replay, overtake } = await stopInBacklog();
    await overtake();
    expect(await replay(toSaved(cursor))).toEqual(['gap', 'a', 'a', 'a', 'a']);
  });

  it('resumes without a gap for what was gone before the first start', async () => {
    const { cursor, replay } = await stopInBacklog();
    expect(await replay(toSaved(cursor))).toEqual(['a', 'a', 'a']);
  });
});

it('a worker that stops right after a gap is told of the next loss too', async () => {
  const log = memoryLog(new ReplayBuffer({ perSession: 2 }));
  const { subscribe, replay, head } = await serve(log);
  let saved = await head();
  const cursorStore = { load: () => saved, save: (cursor: string) => void (saved = cursor) };
  const events = buildSession(5, { session: 'a' });
  await log.append(events.slice(0, 3));
  const worker = subscribe({ cursorStore });
  const items = await take(worker.items(), 3);
  expect(items.map(({ type }) => type)).toEqual(['gap', 'open', 'message']);
  await log.append(events.slice(3));
  expect([await replay(saved), worker.cursor]).toEqual([['gap', 'a', 'a'], saved]);
});

it("a cursor moves past the Events that a token can't see", async () => {
  const log = memoryLog();
  const { subscribe, authorize, replay, close } = await serve(log);
  const headers = await authorize({ name: 'ann', scopes: ['observe'], only: { agent: ['rare'] } });
  const subscription = subscribe({}, headers);
  const items = take(subscription.items(), 2);
  await subscription.opened;
  await log.append(buildSession(3));
  // A replay only starts once the stream has handled that commit.
  await replay('earliest', {}, headers);
  await close();
  expect(await items).toMatchObject([{ type: 'open' }, { type: 'closed' }]);
  expect(subscription.cursor).toBe(`3@${log.cursor()}`);
});

it('a consumer is disconnected when too many Events are waiting for redaction', async () => {
  const log = memoryLog();
  const { host, subscribe } = await serve(log);
  const subscription = subscribe();
  await subscription.opened;
  vi.spyOn(host.hub, 'lower').mockReturnValue(new Promise(() => undefined));
  const large = buildWire({ data: { text: 'x'.repeat(1_000_000) } });
  for (let count = 0; count < 40; count += 1) await log.append([large]);
  expect(await take(subscription.items(), 2)).toMatchObject([
    { type: 'open' },
    { type: 'closed', detail: 'unavailable' },
  ]);
});
