import type { WireEvent } from '@aepkit/envelope';
import { buildActivity, type Change } from '@aepkit/model/activity';
import fc from 'fast-check';
import { expect, it } from 'vitest';

import { Database } from '../../src/database.js';
import { deriveSome } from '../../src/derive.js';
import { toBatch } from '../../src/group-commit.js';
import type { Changes } from '../../src/index.js';
import { migrate } from '../../src/migrations.js';
import { resolveOptions } from '../../src/options.js';
import { Writer } from '../../src/writer.js';
import { at, testStore } from '../support.js';

const TYPES = [
  'session.started',
  'run.started',
  'tool.requested',
  'tool.completed',
  'tool.failed',
  'attention.requested',
  'attention.resolved',
  'run.finished',
  'session.ended',
];
const SOURCE = at(0).event.source;
const data = {
  tool: { name: 'Bash', call_id: 'c' },
  error: {},
  args_digest: 'd',
  duration_ms: 5,
  'gen_ai.usage.input_tokens': 7,
};

function writerOn(db: Database): Writer {
  migrate(db, 0);
  return new Writer(db, resolveOptions({ path: 'unused' }));
}

function tables(db: Database): unknown {
  return ['turns', 'calls', 'requests', 'usages'].map((table) =>
    db
      .prepare(`SELECT * FROM ${table} ORDER BY sessionId, number`)
      .all()
      .map((row) => ({ ...row })),
  );
}

/** The same tables from all Events at once. */
function expected(events: readonly WireEvent[]): unknown {
  const rows = new Map<string, Change>();
  buildActivity(
    SOURCE,
    's1',
    events.map(({ event }) => event),
    (change) => rows.set(`${change.kind} ${change.row.number}`, structuredClone(change)),
  );
  return ['turn', 'call', 'request', 'usage'].map((kind) =>
    [...rows.values()]
      .filter((change) => change.kind === kind)
      .map(({ row }) => ({ sessionId: 1, ...row })),
  );
}

it('turns, calls, requests and usage are right in whatever order Events arrive, and wherever a step ends', () => {
  fc.assert(
    fc.property(
      fc.array(fc.constantFrom(...TYPES), { minLength: 1, maxLength: 30 }).chain((types) => {
        const events = types.map((type, seq) =>
          at(seq, { id: `e${seq}`, type, data, cause: `e${seq - 1}`, subject: `e${seq - 1}` }),
        );
        return fc.tuple(
          fc.constant(events),
          fc.shuffledSubarray(events, { minLength: events.length }),
          fc.nat(4),
        );
      }),
      ([events, arriving, period]) => {
        using db = new Database(':memory:');
        const writer = writerOn(db);
        for (const [index, event] of arriving.entries()) {
          writer.commit([toBatch([event])]);
          // One step, which may stop before the latest Event, or in a session that is read again.
          if (index % period === 0) {
            deriveSome(db, { part: 'rows', upTo: index - (index % 3) }, 0);
          }
        }
        deriveSome(db, { part: 'rows', upTo: writer.offset }, Infinity);
        expect(tables(db)).toEqual(expected(events));
      },
    ),
    { numRuns: 40 },
  );
});

it('a commit writes the activity and the rows of its Events, or stores nothing', () => {
  using db = new Database(':memory:');
  const writer = writerOn(db);
  const events = TYPES.map((type, seq) => at(seq, { type, data }));
  writer.commit([toBatch(events.slice(0, 2))]);
  db.exec("CREATE TRIGGER broken BEFORE INSERT ON calls BEGIN SELECT raise(FAIL, 'no room'); END");
  expect(writer.commit([toBatch(events.slice(2))])).toMatchObject({
    batches: [{ code: 'unavailable' }],
    offset: 2,
  });
  expect([db.value('SELECT count(*) FROM events'), tables(db)]).toEqual([
    2,
    expected(events.slice(0, 2)),
  ]);
  db.exec('DROP TRIGGER broken');
  writer.commit([toBatch(events.slice(2))]);
  expect(tables(db)).toEqual(expected(events));
  expect(JSON.parse(db.value<string>('SELECT json FROM activities') ?? '')).toEqual(
    buildActivity(
      SOURCE,
      's1',
      events.map(({ event }) => event),
    ),
  );
});

it('a rebuild ends although Events keep arriving out of order, and then commits write rows again', () => {
  using db = new Database(':memory:');
  const writer = writerOn(db);
  const events = Array.from({ length: 400 }, (_, seq) => at(seq, { type: 'tool.completed', data }));
  const early = events.slice(0, 50);
  writer.commit([toBatch(events.slice(50, -1))]);
  writer.commit([toBatch(early.splice(-1))]);
  const upTo = writer.offset;
  while (!deriveSome(db, { part: 'rows', upTo: upTo }, 0) && early.length > 0) {
    writer.commit([toBatch(early.splice(-1))]);
  }
  expect(early).not.toEqual([]);
  writer.commit([toBatch(early)]);
  deriveSome(db, { part: 'rows', upTo: writer.offset }, Infinity);
  writer.commit([toBatch(events.slice(-1))]);
  expect(tables(db)).toEqual(expected(events));
});

it('no payload keeps an Event from being stored', () => {
  const value = fc.oneof(
    fc.constantFrom<unknown>(
      Number.MAX_VALUE,
      -1,
      0.5,
      '',
      '\0',
      'error',
      'unknown',
      '9999-99-99T99:99:60Z',
    ),
    fc.jsonValue({ maxDepth: 1 }),
  );
  const members = (names: string) =>
    fc.record(Object.fromEntries(names.split(' ').map((name) => [name, value])));
  const payload = fc.tuple(
    members(
      'duration_ms gen_ai.usage.input_tokens status prompt expires_at respond_via args result',
    ),
    fc.record(
      {
        models: fc.array(members('model requests input output cache_read')),
        cost: members('total currency'),
        tool: members('name call_id'),
      },
      { requiredKeys: [] },
    ),
  );
  fc.assert(
    fc.property(
      fc.array(fc.tuple(fc.constantFrom(...TYPES, 'x.a.run.usage', 'x.a.tool.status'), payload), {
        minLength: 30,
        maxLength: 40,
      }),
      (steps) => {
        using db = new Database(':memory:');
        const writer = writerOn(db);
        for (const [seq, [type, [plain, nested]]] of steps.entries()) {
          expect(
            writer.commit([toBatch([at(seq, { type, run: 'r', data: { ...plain, ...nested } })])])
              .batches,
          ).toEqual([['admitted']]);
        }
      },
    ),
    {
      numRuns: 20,
      examples: [
        [
          ['tool.requested', 'tool.completed', 'tool.completed', 'run.finished'].map(
            (type) => [type, [{ duration_ms: Number.MAX_VALUE }, {}]] as never,
          ),
        ],
      ],
    },
  );
});

it('the history finds rows by session, turn, outcome and time', async () => {
  await using store = await testStore();
  await store.history.append(
    ['run.started', 'tool.requested', 'tool.failed', 'tool.requested', 'run.finished'].map(
      (type, seq) => at(seq, { type, data }),
    ),
  );
  await store.history.caughtUp();
  const [session] = await store.history.sessions();
  expect(session).toMatchObject({
    sessionId: 1,
    activity: { turns: 1, calls: 2, failedCalls: 1, inputTokens: 7 },
  });
  expect(
    await store.history.rows('calls', { sessionId: 1, turn: 1, outcomes: ['failed'] }),
  ).toMatchObject([{ sessionId: 1, number: 1, tool: 'Bash', outcome: 'failed' }]);
  const { startedAt, startEvent } = (await store.history.rows('calls', { sessionId: 1 }))[0]!;
  const startedBefore = (until: number) =>
    store.history.rows('calls', {
      sessionId: 1,
      turn: 1,
      until,
      limit: 1,
      columns: ['number', 'startEvent'],
    });
  expect([await startedBefore(startedAt), await startedBefore(startedAt + 1)]).toEqual([
    [],
    [{ number: 1, startEvent }],
  ]);
  expect(
    (await store.history.rows('calls', { sessionId: 1, order: 'descending', after: 2 })).map(
      ({ number }) => number,
    ),
  ).toEqual([1]);
  expect(await store.history.rows('turns', { since: Date.parse('2100-01-01') })).toEqual([]);
  expect(await store.history.rows('usages', { limit: 1 })).toMatchObject([{ inputTokens: 7 }]);
});

it('the history keeps net changes up to date, across commits, a restart and late Events', async () => {
  await using store = await testStore();
  const edit = (seq: number, run: string, before: string, after: string) => {
    const diff = `@@ -1 +1 @@\n-${before}\n+${after}\n`;
    const diffs = [{ path: 'a.ts', change: 'modified', form: 'exact', added: 1, removed: 1, diff }];
    return at(seq, {
      type: 'tool.completed',
      run,
      data: { tool: { name: 'Edit' }, result: { diffs } },
    });
  };
  /** Returns the added lines of the session, and of its first and last turns. */
  const add = async (...events: WireEvent[]) => {
    await store.history.append(events);
    await store.history.caughtUp();
    const [session] = await store.history.sessions();
    const turns = await store.history.rows('turns', { sessionId: 1 });
    return [session?.activity, turns[0], turns.at(-1)].map((work) => work?.linesAdded);
  };
  const starts = [0, 2, 3, 4, 5, 6].map((seq) => at(seq, { type: 'run.started', run: `r${seq}` }));
  expect(await add(...starts.toSpliced(1, 0, edit(1, 'r0', 'a', 'b')))).toEqual([1, 1, 0]);
  expect(await add(edit(7, 'r6', 'b', 'c'))).toEqual([1, 1, 1]);
  await store.reopen();
  expect(await add(edit(9, 'r6', 'd', 'a'))).toEqual([null, 1, null]);
  expect(await add(edit(8, 'r6', 'c', 'd'))).toEqual([0, 1, 1]);
});

it('the history adds tokens that are reported late to the turn that used them, however old it is', async () => {
  await using store = await testStore();
  const runs = ['r0', 'r1', 'r2', 'r3', 'r4', 'r5'];
  const usage = (model: string): object => ({
    run: 'r0',
    data: { models: [{ model, input: 5, output: 1, cache_write: 4, cache_write_1h: 3 }] },
  });
  await store.history.append([
    ...runs.map((run, seq) => at(seq, { type: 'run.started', run })),
    at(6, { type: 'x.claude-code.run.usage', ...usage('big') }),
    at(7, { type: 'x.claude-code.run.usage', ...usage('small') }),
  ]);
  await store.history.caughtUp();
  expect(await store.history.rows('turns', { sessionId: 1, limit: 1 })).toMatchObject([
    { run: 'r0', inputTokens: 10, outputTokens: 2, cacheWriteTokens: 8 },
  ]);
  expect(await store.history.rows('usages')).toMatchObject([
    { turn: 1, model: 'big', cacheWrite1hTokens: 3 },
    { turn: 1, model: 'small' },
  ]);
});

it('rows with the same time are sorted by session, and then by number', async () => {
  await using store = await testStore();
  const { history } = store;
  const start = (session: string, seq: number) =>
    at(seq, { type: 'run.started', session, run: session + seq, time: '2026-01-01T00:00:00Z' });
  for (const wire of [start('a', 0), start('b', 0), start('a', 1), start('b', 1)]) {
    await history.append([wire]);
    await history.caughtUp();
  }
  const list = async (order: 'ascending' | 'descending') =>
    (await history.rows('turns', { order })).map(({ run }) => run);
  expect(await list('ascending')).toEqual(['a0', 'a1', 'b0', 'b1']);
  expect(await list('descending')).toEqual(['b1', 'b0', 'a1', 'a0']);
});

it('a reader gets each session that changed once, with its latest state, also after a restart', async () => {
  await using store = await testStore();
  const { history } = store;
  let calls = 0;
  history.onChange(() => (calls += 1));
  await history.append([
    at(0, { type: 'run.started' }),
    at(1, { type: 'tool.requested', data }),
    at(0, { session: 's2' }),
  ]);
  await history.caughtUp();
  await expect.poll(() => calls).toBeGreaterThan(0);
  const changes = (await history.changes(0)).sessions;
  expect(changes.map(({ session }) => session).sort()).toEqual(['s1', 's2']);
  expect(await history.changes(0, 1)).toEqual({
    sessions: changes.slice(0, 1),
    deleted: [],
    revision: changes[0]?.revision,
  });
  const last = history.revision();
  expect(await history.changes(last)).toEqual({ sessions: [], deleted: [], revision: last });
  const again = await store.reopen();
  expect(again.revision()).toBe(last);
  await again.append([at(3, { type: 'run.finished' })]);
  await again.append([at(2, { type: 'tool.completed', data })]);
  await again.caughtUp();
  // The late Event changed the session as well.
  expect(await again.changes(last)).toMatchObject({
    sessions: [{ session: 's1', activity: { calls: 1, openCalls: [] } }],
  });
});

it('an Event without a session is a change too', async () => {
  await using store = await testStore();
  const { history } = store;
  await history.caughtUp();
  const last = history.revision();
  await history.append([at(0, { type: 'agent.heartbeat', session: undefined, seq: undefined })]);
  await expect.poll(() => history.revision()).toBeGreaterThan(last);
  expect((await history.changes(last)).sessions).toEqual([]);
});

it('the history marks a call as failed if a transcript says so after its end', async () => {
  await using store = await testStore();
  const call = { tool: { name: 'Bash', call_id: 'c' } };
  await store.history.append([
    at(0, { type: 'tool.completed', data: { ...call, status: 'unknown' } }),
    at(1, { type: 'x.codex.tool.status', data: { ...call, status: 'error' } }),
  ]);
  await store.history.caughtUp();
  expect(await store.history.rows('calls', { outcomes: ['failed'] })).toMatchObject([
    { tool: 'Bash' },
  ]);
});

it('a session is read again if its first Event arrives last', async () => {
  await using store = await testStore();
  const { history } = store;
  for (const event of [
    at(2, { run: 'r' }),
    at(1, { run: 'r' }),
    at(0, { type: 'run.started', run: 'r', data: { prompt: 'Go' } }),
  ]) {
    await history.append([event]);
    await history.caughtUp();
  }
  expect(await history.rows('turns')).toMatchObject([{ prompt: 'Go', calls: 2 }]);
  expect(await history.rows('calls')).toHaveLength(2);
});

it('changes report a session after its rebuild, and no state from the middle of it', async () => {
  await using store = await testStore();
  const { history } = store;
  const events = Array.from({ length: 150 }, (_, seq) => at(seq, { type: 'tool.completed', data }));
  await history.append(events.slice(1));
  await history.caughtUp();
  const last = history.revision();
  const reads: Promise<Changes>[] = [];
  const stop = history.onChange(() => reads.push(history.changes(last)));
  await history.append(events.slice(0, 1));
  await history.caughtUp();
  stop();
  const reported = (await Promise.all([...reads, history.changes(last)])).flatMap(
    ({ sessions }) => sessions,
  );
  expect(new Set(reported.map(({ activity }) => activity?.calls))).toEqual(new Set([150]));
});
