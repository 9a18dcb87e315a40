import { once } from 'node:events';

import type { CommittedBatch, EventLog, ReplayFrom, ReplayHint } from '@aepkit/hub';
import { buildSession, buildWire } from '@aepkit/testkit';
import { withResolvers } from '@aepkit/utils';
import { beforeEach, describe, expect, it, vi } from 'vitest';

import type { Query } from '../../src/database.js';
import { migrate } from '../../src/migrations.js';
import { tidy } from '../../src/retention.js';
import { MIGRATIONS } from '../../src/schema.js';
import { db, expireUpTo, openThrough, sender, skipTo, useDatabase } from './support.js';

const EVICTED = { code: 'replay-evicted' };
const START = { type: 'offset', offset: 0 } as const;

/**
 * Opens a log that gets no notifications, and so knows only what it has read. `intercept` wraps the
 * next statement with some text in it.
 */
async function open() {
  let gate: { text: string; around: (run: () => Promise<unknown>) => Promise<unknown> } | undefined;
  const query = ((sql, ...values) => {
    const run = () => db.log(sql, ...values);
    if (gate === undefined || !sql.includes(gate.text)) return run();
    const { around } = gate;
    gate = undefined;
    return around(run);
  }) as Query;
  const log = await openThrough(query);
  const commits: CommittedBatch[] = [];
  log.onCommit((batch) => commits.push(batch));
  return {
    ...log,
    commits,
    emitted: () =>
      commits.flatMap(({ events, admissions }) =>
        events.map(({ event }, index) => `${event.id} ${admissions[index]}`),
      ),
    intercept: (text: string, around: NonNullable<typeof gate>['around']) =>
      void (gate = { text, around }),
  };
}

const at = (session: string, seq = 0, more = {}) =>
  buildWire({ id: `${session}${seq}`, session, seq, ...more });
const command = (session: string) =>
  at(session, 0, { id: 'command', type: 'control.cancel', seq: undefined });

async function replayed(log: EventLog, from: ReplayFrom, hint?: ReplayHint): Promise<string[]> {
  const steps = (await Array.fromAsync(log.replay(from, log.offset(), hint))).flat();
  return steps.flatMap((step) => (step.type === 'event' ? step.wire.event.id : []));
}

/** Undoes the commits after an offset, as a failover to a lagging standby does. */
async function failOver(offset: number): Promise<void> {
  await db.read(`DELETE FROM aepkit.events WHERE pos > ${offset}; DELETE FROM aepkit.commits WHERE pos > ${offset};
    UPDATE aepkit.head SET pos = ${offset}`);
}

describe('catching up in PostgreSQL (needs an installed server)', { timeout: 120_000 }, () => {
  useDatabase();
  beforeEach(() => migrate(db.log, MIGRATIONS), 60_000);

  it('retention keeps younger Events, their cursors, their duplicates and all bookmarks', async () => {
    const log = await open();
    await log.setBookmark('link', 'cursor');
    await log.append([at('a')]);
    const cursor = log.cursor();
    await log.append([at('a', 1), at('b')]);
    await expireUpTo(1);
    expect(await log.resolveCursor(cursor)).toEqual({ offset: 1, hasGap: false });
    expect(await replayed(log, { ...START, offset: 1 })).toEqual(['a1', 'b0']);
    expect(await replayed(log, { type: 'all' })).toEqual(['a1', 'b0']);
    await expect(replayed(log, START)).rejects.toMatchObject(EVICTED);
    expect(await log.append([at('a', 1)])).toEqual(['duplicate']);
    expect(await (await open()).bookmark('link')).toBe('cursor');
  });

  it.each<[string, ReplayFrom, string]>([
    ['a cursor', { ...START, offset: 1 }, 'SELECT pos, json'],
    ['everything that is left', { ...START, skipEvicted: true }, 'SELECT pos, json'],
    ['all sessions', { type: 'all' }, 'AS wanted'],
  ])(
    'a replay of %s notices Events that expire just before it reads them',
    async (_, from, text) => {
      const log = await open();
      for (const seq of [0, 1, 2]) await log.append([at('a', seq)]);
      await expireUpTo(1);
      log.intercept(text, (run) => expireUpTo(2).then(run));
      await expect(replayed(log, from)).rejects.toMatchObject(EVICTED);
    },
  );

  it('a replay finds Events far apart, on pages that are full by count or by size', async () => {
    const log = await open();
    const large = { data: { text: 'x'.repeat(100_000) } };
    const events = [
      ...buildSession(1001, { session: 'a' }),
      ...[0, 1, 2, 3].map((seq) => at('b', seq, large)),
    ];
    await log.append(events);
    await skipTo(25_000_000);
    await log.append([at('a', 1001)]);
    const ids = [...events.map(({ event }) => event.id), 'a1001'];
    for (const hint of [{}, { sessions: new Set(['a', 'b']) }, { typePrefixes: ['tool.'] }]) {
      expect(await replayed(log, START, hint)).toEqual(ids);
    }
    const hint = { sessions: new Set(['b']) };
    expect(await replayed(log, { ...START, offset: 1003 }, hint)).toEqual(['b2', 'b3']);
  });

  it('a replay continues after a page that is full in bytes, but not in characters', async () => {
    const log = await open();
    const large = { data: { text: '語'.repeat(50_000) } };
    await log.append([0, 1, 2].map((seq) => at('a', seq, large)));
    for (const from of [START, { type: 'all' } as const]) {
      expect(await replayed(log, from)).toEqual(['a0', 'a1', 'a2']);
    }
  });

  it("a process emits another's commit before its own, though it hadn't heard of it", async () => {
    const [here, there] = [await open(), await open()];
    here.intercept('aepkit.append', (run) => there.append([at('a')]).then(run));
    await here.append([at('b')]);
    expect(here.emitted()).toEqual(['a0 admitted', 'b0 admitted']);
  });

  it("a process emits the rest of another's commit before its own, after a read broke off", async () => {
    const [here, there] = [await open(), await open()];
    const large = { data: { text: 'x'.repeat(150_000) } };
    await there.append([0, 1, 2].map((seq) => at('a', seq, large)));
    here.intercept('AS feed', (run) => {
      here.intercept('AS feed', () => Promise.reject(new Error('cut')));
      return run();
    });
    await expect(here.shared.sync()).rejects.toThrow('cut');
    expect(here.offset()).toBe(2);
    await here.append([at('b')]);
    expect(here.emitted()).toEqual(['a0 admitted', 'a1 admitted', 'a2 admitted', 'b0 admitted']);
  });

  it('a commit whose reply is lost reaches listeners as new, before its retry does', async () => {
    const log = await open();
    log.intercept('aepkit.append', (run) => run().then(() => Promise.reject(new Error('cut'))));
    await expect(log.append([at('a')])).rejects.toThrow('cut');
    await log.append([at('a')]);
    expect(log.emitted()).toEqual(['a0 admitted', 'a0 duplicate']);
  });

  it("a commit isn't acknowledged if a failover undoes it before it's read back", async () => {
    const [here, there] = [await open(), await open()];
    here.intercept('aepkit.append', async (run) => {
      await there.append([at('a')]);
      const rows = await run();
      await failOver(0);
      return rows;
    });
    await expect(here.append([at('b')])).rejects.toMatchObject({ code: 'unavailable' });
  });

  it("a bookmark isn't saved if a failover has undone the Events before it", async () => {
    const log = await open();
    await log.setBookmark('link', 'old');
    await log.append([at('a')]);
    log.intercept('INTO aepkit.bookmarks', (run) => failOver(0).then(run));
    await expect(log.setBookmark('link', 'new')).rejects.toMatchObject({ code: 'unavailable' });
    expect(await log.bookmark('link')).toBe('old');
  });

  it('a process catches up before it accepts a cursor from one that is ahead', async () => {
    const [here, there] = [await open(), await open()];
    await there.append([at('a')]);
    expect(await here.resolveCursor(there.cursor())).toEqual({ offset: 1, hasGap: false });
    expect(here.offset()).toBe(1);
  });

  it('a loss is reported in a process whose own commit is the first to follow it', async () => {
    const [here, there] = [await open(), await open()];
    await there.missed();
    await here.append([at('a')]);
    await here.append([at('b')]);
    expect(here.commits.map(({ loss }) => loss)).toEqual(['unknown', undefined, undefined]);
  });

  it("a loss isn't acknowledged if a failover undoes it before it's read back", async () => {
    const log = await open();
    log.intercept('(pos, loss)', async (run) => {
      const rows = await run();
      await failOver(0);
      return rows;
    });
    await expect(log.missed()).rejects.toMatchObject({ code: 'unavailable' });
  });

  it('a cursor that a failover has undone continues after the last commit that survived', async () => {
    const log = await open();
    for (const session of 'abc') await log.append([at(session)]);
    const lost = log.cursor();
    await failOver(1);
    expect(await log.resolveCursor(lost)).toEqual({ offset: 1, hasGap: true });
    for (const session of 'def') await log.append([at(session)]);
    await db.read("UPDATE aepkit.commits SET at = at + '10 seconds' WHERE pos > 1");
    expect(await log.resolveCursor(lost)).toEqual({ offset: 1, hasGap: true });
  });

  it("another database's cursor is refused", async () => {
    const cursor = (await open()).cursor();
    await db.read('UPDATE aepkit.head SET id = gen_random_uuid()');
    expect(await (await open()).resolveCursor(cursor)).toBeUndefined();
  });

  it('a process notices a lost commit, even if its offset has been given again', async () => {
    const log = await open();
    const onReset = vi.fn();
    log.shared.onReset(onReset);
    await log.append([at('lost')]);
    await db.read('UPDATE aepkit.commits SET tag = gen_random_uuid() WHERE pos = 1');
    await log.shared.sync();
    expect(onReset).toHaveBeenCalledOnce();
  });

  it('a process resets only if Events expire before it has read them', async () => {
    const [here, there] = [await open(), await open()];
    const onReset = vi.fn();
    here.shared.onReset(onReset);
    await here.append([at('a')]);
    await there.append([at('b')]);
    await expireUpTo(1);
    await here.shared.sync();
    expect(onReset).not.toHaveBeenCalled();
    // Without `tidy`, the process still finds its last commit.
    here.intercept('AS feed', async (run) => {
      await there.append([at('c')]);
      await db.read('SELECT aepkit.expire(-60000)');
      return await run();
    });
    await here.shared.sync();
    expect(onReset).toHaveBeenCalledOnce();
  });

  it('a process reads a full page of small Events before the duplicate that follows them', async () => {
    const [here, there] = [await open(), await open()];
    const small = { source: 'aep://t/agent/a', data: undefined };
    const events = Array.from({ length: 1001 }, (_, seq) => at('a', seq, small));
    await there.append([...events, events[0]!]);
    await here.shared.sync();
    expect(here.emitted().slice(999)).toEqual(['a999 admitted', 'a1000 admitted', 'a0 duplicate']);
  });

  it('tidying keeps recent commits and duplicates for a process that is behind', async () => {
    const [here, there] = [await open(), await open()];
    here.intercept('AS feed', async (run) => {
      await there.append([at('a'), at('a'), at('b')]);
      await tidy(db.read);
      return await run();
    });
    await here.shared.sync();
    expect(here.emitted().slice(0, 2)).toEqual(['a0 admitted', 'a0 duplicate']);
  });

  it('tidying drops the partitions that retention has emptied', async () => {
    const log = await open();
    await db.read('UPDATE aepkit.head SET partition_size = 2');
    await log.append([at('a'), at('a', 1), at('a', 2)]);
    await log.append([at('b')]);
    await expireUpTo(3);
    const partitions = "SELECT tablename FROM pg_tables WHERE tablename ~ '^events_'";
    expect(await db.read(partitions)).toEqual([{ tablename: 'events_3' }]);
  });

  it('tidying keeps a partition with an Event at either end, or with room left', async () => {
    const log = await open();
    await db.read('UPDATE aepkit.head SET partition_size = 2');
    await log.append([at('a')]);
    await log.append([at('b'), at('c'), at('c'), at('c')]);
    await expireUpTo(1);
    await log.append([at('d')]);
    expect(await replayed(log, { ...START, offset: 1 })).toEqual(['b0', 'c0', 'd0']);
  });

  it('retention keeps a session that has got an Event since it was found empty', async () => {
    const log = await open();
    await log.append([at('a')]);
    await db.read('SELECT aepkit.forget(array_agg(session)) FROM aepkit.sessions');
    expect(await replayed(log, { type: 'all' })).toEqual(['a0']);
  });

  it("a command that expires doesn't count as one of its session's Events", async () => {
    const log = await open();
    await log.append([at('a'), command('a')]);
    await log.append([at('a', 1)]);
    await expireUpTo(2);
    expect(await replayed(log, { type: 'all' })).toEqual(['a1']);
  });

  it('a replay that looks up its Events finds the first one after a page without any', async () => {
    const log = await open();
    await log.append([...buildSession(500, { session: 'a' }), command('a')]);
    await skipTo(50_000);
    await log.shared.sync();
    expect(await replayed(log, START, { typePrefixes: ['control.'] })).toEqual(['command']);
  });

  it('a task is stopped when another process has its lease, and restarts when it is free', async () => {
    const log = await open();
    let started = withResolvers<AbortSignal>();
    log.shared.lead('task', async (signal) => {
      started.resolve(signal);
      if (!signal.aborted) await once(signal, 'abort');
    });
    const first = await started.promise;
    started = withResolvers();
    await db.read("UPDATE aepkit.leases SET holder = gen_random_uuid(), lease = 'infinity'");
    await vi.waitUntil(() => first.aborted, { timeout: 30_000 });
    await db.read("UPDATE aepkit.leases SET lease = '-infinity'");
    expect((await started.promise).aborted).toBe(false);
  });

  it("a task doesn't start on a lease that has run out before the reply arrives", async () => {
    const log = await open();
    const task = vi.fn((signal: AbortSignal) => once(signal, 'abort').then(() => undefined));
    const callsBeforeRenewal = withResolvers<number>();
    const now = performance.now.bind(performance);
    using clock = vi.spyOn(performance, 'now');
    log.intercept('INTO aepkit.leases', (run) => {
      clock.mockImplementation(() => now() + 6000);
      log.intercept('INTO aepkit.leases', (renew) => {
        callsBeforeRenewal.resolve(task.mock.calls.length);
        return renew();
      });
      return run();
    });
    log.shared.lead('task', task);
    expect(await callsBeforeRenewal.promise).toBe(0);
  });

  it.each([
    ['the next Event', at('a', 1)],
    ['an Event with another source', at('a', 0, { source: 'aep://elsewhere/agent' })],
    ['a duplicate', at('a')],
    ['a command', command('a')],
  ])('%s from a second sender is rejected, with its whole batch', async (_, event) => {
    const [first, second] = [await open(), await open()];
    await first.append([at('a')], sender('alice'));
    await expect(second.append([at('own'), event], sender('bob'))).rejects.toMatchObject({
      code: 'session-taken',
      index: 1,
      sessions: ['a'],
    });
    await second.shared.sync();
    expect(second.emitted()).toEqual(['a0 admitted']);
  });

  it("a command doesn't take a session that hasn't begun", async () => {
    const log = await open();
    await log.append([command('a')], sender('bob'));
    await log.append([at('a')], sender('alice'));
    expect([await log.findOwner('a'), await log.findSessions(['bob'])]).toEqual(['alice', []]);
  });

  it('of two senders that start a session in one commit, only the first is stored', async () => {
    const log = await open();
    const results = await Promise.allSettled([
      log.append([at('a')], sender('ada')),
      log.append([at('a', 1)], sender('kim')),
      log.append([at('b')], sender('kim')),
    ]);
    expect(results.map(({ status }) => status)).toEqual(['fulfilled', 'rejected', 'fulfilled']);
    expect(await replayed(log, START)).toEqual(['a0', 'b0']);
  });
});
