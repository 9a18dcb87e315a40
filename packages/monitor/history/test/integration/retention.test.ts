import { randomBytes } from 'node:crypto';

import type { WireEvent } from '@aepkit/envelope';
import type { EventOverrides } from '@aepkit/testkit';
import { expect, it } from 'vitest';

import type { History } from '../../src/index.js';
import { chooseExpired, type Unit } from '../../src/retention.js';
import { arrive, at, command, query, sender, testStore } from '../support.js';

const HOUR_MS = 3_600_000;
const LIMIT = { maxBytes: 600_000 };
const SESSIONLESS = { type: 'agent.health', session: undefined, seq: undefined };

/** Returns Events with a million characters, all of which the search has to index. */
function flood(overrides: EventOverrides): WireEvent[] {
  return Array.from({ length: 50 }, (_, seq) => {
    const data = { prompt: randomBytes(15_000).toString('base64') };
    return at(seq, { type: 'run.started', time: '2999-01-01T00:00:00Z', data, ...overrides });
  });
}

async function listSessions(history: History): Promise<string[]> {
  return (await history.sessions()).map(({ session }) => session);
}

it('prune goes by the time of arrival, whatever time the Events have', async () => {
  await using store = await testStore();
  const { history } = store;
  await arrive(history, '2020-01-01', [at(0, { session: 'future', time: '2999-01-01T00:00:00Z' })]);
  await history.append([at(0, { session: 'imported', time: '2019-01-01T00:00:00Z' })]);
  await history.prune({ before: Date.parse('2021-01-01') });
  expect(await listSessions(history)).toEqual(['imported']);
});

it("prune by age deletes old Events without a session, but not a pinned session's", async () => {
  await using store = await testStore();
  const { history } = store;
  const beat = (id: string) => at(0, { ...SESSIONLESS, id });
  const routed = at(0, { type: 'attention.routed', id: 'routed', session: 'mine', seq: undefined });
  await arrive(history, '2020-01-01', [at(0, { id: 'first', session: 'mine' }), routed, beat('a')]);
  await arrive(history, '2022-01-01', [beat('new')]);
  // The clock has been set back.
  await arrive(history, '2020-01-02', [beat('b')]);
  for (const { sessionId } of await history.sessions()) {
    await history.mark(sessionId, { pinned: true });
  }
  await history.prune({ before: Date.parse('2021-01-01') });
  const kept = await history.storedIds(['first', 'routed', 'a', 'b', 'new']);
  expect(kept.toSorted()).toEqual(['first', 'new', 'routed']);
});

it("prune by size deletes the owner's old Events without a session before a newer session", async () => {
  await using store = await testStore();
  const { history } = store;
  await arrive(history, '2020-01-01', flood(SESSIONLESS));
  await arrive(history, '2020-02-01', [at(0, { id: 'first', session: 'mine' })]);
  await history.caughtUp();
  expect(await history.prune(LIMIT)).toEqual({ sessions: 0, events: 50 });
});

it('an old session that gains its project is not kept longer', async () => {
  await using store = await testStore();
  const { history } = store;
  await arrive(history, '2020-01-01', [at(0, { session: 'old' })]);
  await history.append([at(1, { session: 'old', type: 'x.a.session.project' })]);
  await history.prune({ before: Date.parse('2021-01-01') });
  expect(await listSessions(history)).toEqual([]);
});

it('prune by size deletes the oldest imported session, although it has arrived last', () => {
  const imported = (sessionId: number, lastTime: number): Unit => {
    const arrival = { arrivedAt: 1000 + sessionId, lastOffset: sessionId };
    return { sessionId, sender: 'owner', bytes: 10, lastTime, pinned: false, ...arrival };
  };
  const units = [imported(1, 900), imported(2, 100)];
  expect(chooseExpired(units, { maxBytes: 10 }, 2 * HOUR_MS)).toMatchObject([{ sessionId: 2 }]);
});

it.each([
  ['a session', { session: 'flood' }],
  ['Events without a session', SESSIONLESS],
  ['commands for an unknown session', { type: 'control.cancel', session: 'none', seq: undefined }],
  ['attention.routed', { type: 'attention.routed', session: 'mine', seq: undefined }],
])(
  'prune by size deletes a flood of %s, and keeps the older session of the owner',
  async (_name, overrides) => {
    await using store = await testStore();
    const { history } = store;
    await arrive(history, '2020-01-01', [at(0, { session: 'mine' })]);
    await history.append(flood(overrides), sender('hostile'));
    await history.caughtUp();

    expect(await history.prune(LIMIT)).toMatchObject({ events: 50 });
    expect(await history.prune(LIMIT)).toMatchObject({ events: 0 });
    expect(await query(history)).toMatchObject([{ sender: 'owner' }]);
    expect(await history.stats()).toMatchObject({ events: 1 });
  },
);

it('prune by size counts commands for the session that they are about', async () => {
  await using store = await testStore();
  const { history } = store;
  await arrive(history, '2020-01-01', [at(0, { session: 'mine' })]);
  const commands = flood({ type: 'control.cancel', session: 'flood', seq: undefined });
  await history.append([at(0, { session: 'flood' }), ...commands], sender('anonymous'));
  await history.prune(LIMIT);
  expect(await listSessions(history)).toEqual(['mine']);
});

it('prune by size frees the long names that a flood has left', async () => {
  await using store = await testStore();
  const { history } = store;
  await arrive(history, '2020-01-01', [at(0, { session: 'mine' })]);
  const events = Array.from({ length: 50 }, () => {
    const name = randomBytes(10_000).toString('hex');
    return command(name, { source: `aep://test/${name}` });
  });
  await history.append(events, sender('hostile'));
  await history.prune(LIMIT);
  expect(await query(history)).toMatchObject([{ sender: 'owner' }]);
});

/** Returns the places of the units to delete. Each is a sender, a size, and an age in hours. */
function choose(
  units: readonly [string, number, number, Partial<Unit>?][],
  maxBytes: number,
): unknown[] {
  const all = units.map(([name, bytes, hours, more], index) => {
    const arrivedAt = -hours * HOUR_MS;
    return {
      sessionId: index,
      sender: name,
      bytes,
      arrivedAt,
      lastOffset: 0,
      pinned: false,
      ...more,
    };
  });
  return chooseExpired(all, { maxBytes, keepAfter: 0 }, 0).map(({ sessionId }) => sessionId);
}

it('retention takes the oldest session of the sender that is largest at each step', () => {
  expect(
    choose(
      [
        ['a', 10, 9],
        ['b', 30, 2],
        ['b', 30, 3],
        ['c', 40, 4],
      ],
      45,
    ),
  ).toEqual([2, 3]);
});

it('retention keeps a running session, unless a sender other than the owner has most of the space', () => {
  expect(
    choose(
      [
        ['a', 45, 0],
        ['b', 40, 2],
        ['c', 40, 0],
      ],
      100,
    ),
  ).toEqual([1]);
  expect(
    choose(
      [
        ['a', 90, 0],
        ['b', 40, 2],
      ],
      100,
    ),
  ).toEqual([0]);
  expect(
    choose(
      [
        ['owner', 90, 0],
        ['b', 40, 2],
      ],
      100,
    ),
  ).toEqual([]);
});

it('retention spares the others while a flood has to stay for the uplink', () => {
  expect(
    choose(
      [
        ['a', 200, 2, { lastOffset: 1 }],
        ['owner', 10, 9],
      ],
      100,
    ),
  ).toEqual([]);
});

it('retention spares the others if a sender pins its flood', () => {
  expect(
    choose(
      [
        ['a', 200, 2, { pinned: true }],
        ['owner', 10, 9],
      ],
      100,
    ),
  ).toEqual([]);
});

it('retention counts what a token passes on without a key towards that token', () => {
  expect(
    choose(
      [
        ['a', 49, 0],
        ['anonymous@a', 50, 0],
        ['b', 20, 9],
      ],
      100,
    ),
  ).toEqual([1]);
});

it('retention counts sessions from before an upgrade as those of the owner', () => {
  expect(
    choose(
      [
        ['unknown', 10, 9],
        ['owner', 60, 2],
      ],
      65,
    ),
  ).toEqual([0]);
});
