import { describe, expect, it } from 'vitest';

import { at, command, testStore } from '../support.js';

describe('sessions', () => {
  it('the list of sessions has a summary of each, sorted by the time of its latest Event', async () => {
    await using store = await testStore();
    await store.history.append([
      at(0, { type: 'session.started', time: '2026-01-01T10:00:00Z' }),
      at(0, { session: 's2', source: 'aep://test/2', agent: 'a2', time: '2026-01-01T11:00:00Z' }),
      at(2, { type: 'session.ended', time: '2026-01-01T09:00:00.5Z' }),
      command('s2', { time: '2026-01-01T12:00:00Z' }),
    ]);
    expect((await store.history.sessions()).toReversed()).toMatchObject([
      {
        source: 'aep://test/agent/a1/session/s1',
        session: 's1',
        agent: 'a1',
        firstTime: Date.parse('2026-01-01T09:00:00.5Z'),
        lastTime: Date.parse('2026-01-01T10:00:00Z'),
        count: 2,
        lastType: 'session.ended',
        offset: 3,
      },
      {
        source: 'aep://test/2',
        session: 's2',
        agent: 'a2',
        firstTime: Date.parse('2026-01-01T11:00:00Z'),
        lastTime: Date.parse('2026-01-01T11:00:00Z'),
        count: 1,
        lastType: 'tool.requested',
        offset: 2,
      },
    ]);
  });

  it('the summary of a session stays correct over many commits and restarts', async () => {
    await using store = await testStore();
    await store.history.append([at(0), at(1, { type: 'session.ended' })]);
    await store.history.sessions();
    await store.history.append([at(2)]);
    await store.reopen();
    await store.history.append([at(3)]);
    expect(await store.history.sessions()).toMatchObject([
      { count: 4, lastType: 'tool.requested', offset: 4 },
    ]);
  });

  it("a claim doesn't become a session's last type, unless it's the only Event", async () => {
    await using store = await testStore();
    const type = 'x.aepkit.session.claimed';
    await store.history.append([at(0, { type })]);
    expect(await store.history.sessions()).toMatchObject([{ lastType: type }]);
    await store.history.append([at(1), at(2, { type })]);
    await store.history.append([at(3, { type })]);
    expect(await store.history.sessions()).toMatchObject([{ lastType: 'tool.requested' }]);
  });

  it("a claim's time doesn't count as the history's oldest", async () => {
    await using store = await testStore();
    const type = 'x.aepkit.session.claimed';
    const time = '2026-01-02T00:00:00Z';
    await store.history.append([at(5, { session: 'idle', type, time: '2020-01-01T00:00:00Z' })]);
    expect(await store.history.oldestTime()).toBeUndefined();
    await store.history.append([at(0, { time }), at(1, { type, time })]);
    expect(await store.history.oldestTime()).toBe(Date.parse(time));
  });

  it('the list of sessions has pages, and filters by name', async () => {
    await using store = await testStore();
    for (let index = 0; index < 5; index += 1) {
      await store.history.append([
        at(0, {
          session: `s${index % 4}`,
          source: `aep://test/${index % 2}`,
          id: `e${index}`,
          time: `2026-01-0${index === 4 ? 2 : 1}T00:00:00Z`,
        }),
      ]);
    }
    const named = async (query: Parameters<typeof store.history.sessions>[0]): Promise<string[]> =>
      (await store.history.sessions(query)).map(
        ({ session, source }) => `${session}@${source.slice(-1)}`,
      );
    const first = await store.history.sessions({ limit: 2 });
    expect(first.map(({ session }) => session)).toEqual(['s0', 's3']);
    expect(await named({ limit: 2, before: first[1]! })).toEqual(['s2@0', 's1@1']);
    expect(await named({ before: { lastTime: 0, sessionId: 0 } })).toEqual([]);
    expect(await named({ session: 's2' })).toEqual(['s2@0']);
    expect(await named({ limit: Infinity })).toHaveLength(4);
    await expect(store.history.sessions({ limit: 1.5 })).rejects.toThrow(RangeError);
  });
});

it('the history counts Events and sessions', async () => {
  await using store = await testStore();
  expect(await store.history.stats()).toMatchObject({
    events: 0,
    sessions: 0,
  });
  const first = at(0);
  await store.history.append([
    first,
    first,
    at(0, { session: 's2', source: 'aep://test/2' }),
    command('s3'),
  ]);
  expect(await store.history.stats()).toMatchObject({
    events: 3,
    sessions: 2,
  });
  const { databaseBytes, walBytes } = await store.history.stats();
  expect([databaseBytes > 0, walBytes > 0]).toEqual([true, true]);
});

it('a review survives a restart and other marks, and counts as a change', async () => {
  await using store = await testStore();
  await store.history.append([at(0, { session: 'a' }), at(0, { session: 'b' })]);
  await store.history.caughtUp();
  const { revision } = await store.history.changes(0);
  const review = { lastEdit: 'an "edit"', time: 1_800_000_000_000 };
  await store.history.mark(1, { review });
  expect((await store.history.changes(revision)).sessions).toMatchObject([{ marks: { review } }]);

  await store.history.mark(1, { pinned: true });
  await store.history.close();
  const sessions = await (await store.reopen()).sessions();
  expect(sessions.map(({ marks }) => marks.review)).toEqual([undefined, review]);
});
