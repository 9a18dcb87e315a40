import { activityOf, type Change } from '@aepkit/activity';
import type { WireEvent } from '@aepkit/envelope';
import fc from 'fast-check';
import { expect, it } from 'vitest';

import { Database } from '../src/database.js';
import { deriveSome } from '../src/derive.js';
import { rowsOf } from '../src/group-commit.js';
import { resolveOptions } from '../src/options.js';
import { migrate } from '../src/schema.js';
import { Writer } from '../src/writer.js';
import { at, itWithFile, testStore } from './support.js';

const TYPES = ['session.started', 'run.started', 'tool.requested', 'tool.completed', 'tool.failed', 'attention.requested', 'attention.resolved', 'run.finished', 'session.ended'];
const SOURCE = at(0).event.source;
const data = { tool: { name: 'Bash', call_id: 'c' }, error: {}, args_digest: 'd', duration_ms: 5, 'gen_ai.usage.input_tokens': 7 };

function tables(db: Database): unknown {
  return ['turns', 'calls', 'requests', 'usages'].map((table) => db.prepare(`SELECT * FROM ${table} ORDER BY session, number`).all().map((row) => ({ ...row })));
}

/** The same tables from all Events at once. */
function expected(events: readonly WireEvent[]): unknown {
  const rows = new Map<string, Change>();
  activityOf(SOURCE, 's1', events.map(({ event }) => event), (change) => rows.set(`${change.kind} ${change.row.number}`, structuredClone(change)));
  return ['turn', 'call', 'request', 'usage'].map((kind) => [...rows.values()].filter((change) => change.kind === kind).map(({ row }) => ({ session: 1, ...row })));
}

itWithFile('turns, calls, requests and usage are right in whatever order Events arrive, and wherever a step ends', () => {
  fc.assert(
    fc.property(
      fc.array(fc.constantFrom(...TYPES), { minLength: 1, maxLength: 30 }).chain((types) => {
        const events = types.map((type, seq) => at(seq, { id: `e${seq}`, type, data, cause: `e${seq - 1}`, subject: `e${seq - 1}` }));
        return fc.tuple(fc.constant(events), fc.shuffledSubarray(events, { minLength: events.length }), fc.nat(4));
      }),
      ([events, arriving, period]) => {
        const db = new Database(':memory:');
        migrate(db, 0);
        const writer = new Writer(db, resolveOptions({ path: 'unused' }));
        for (const [index, event] of arriving.entries()) {
          writer.commit([rowsOf([event])]);
          // One step, which may stop before the latest Event, or in a session that is read again.
          if (index % period === 0) deriveSome(db, 'rows', index - (index % 3), 0);
        }
        deriveSome(db, 'rows', writer.offset, Infinity);
        expect(tables(db)).toEqual(expected(events));
        db.close();
      },
    ),
    { numRuns: 40 },
  );
});

it('the history finds rows by session, turn, outcome and time', async () => {
  await using store = await testStore();
  await store.history.append(['run.started', 'tool.requested', 'tool.failed', 'tool.requested', 'run.finished'].map((type, seq) => at(seq, { type, data })));
  await store.history.caughtUp();
  const [session] = await store.history.sessions();
  expect(session).toMatchObject({ key: 1, activity: { turns: 1, calls: 2, failedCalls: 1, inputTokens: 7 } });
  expect(await store.history.rows('calls', { session: 1, turn: 1, outcomes: ['failed'] })).toMatchObject([{ session: 1, number: 1, tool: 'Bash', outcome: 'failed' }]);
  const { startedAt, startEvent } = (await store.history.rows('calls', { session: 1 }))[0]!;
  const startedBefore = (until: number) => store.history.rows('calls', { session: 1, turn: 1, until, limit: 1, columns: ['number', 'startEvent'] });
  expect([await startedBefore(startedAt), await startedBefore(startedAt + 1)]).toEqual([[], [{ number: 1, startEvent }]]);
  expect((await store.history.rows('calls', { session: 1, order: 'descending', after: 2 })).map(({ number }) => number)).toEqual([1]);
  expect(await store.history.rows('turns', { since: Date.parse('2100-01-01') })).toEqual([]);
  expect(await store.history.rows('usages', { limit: 1 })).toMatchObject([{ inputTokens: 7 }]);
});

it('the history adds tokens that are reported late to the turn that used them, however old it is', async () => {
  await using store = await testStore();
  const runs = ['r0', 'r1', 'r2', 'r3', 'r4', 'r5'];
  const usage = (model: string): object => ({ run: 'r0', data: { models: [{ model, input: 5, output: 1, cache_write: 4, cache_write_1h: 3 }] } });
  await store.history.append([
    ...runs.map((run, seq) => at(seq, { type: 'run.started', run })),
    at(6, { type: 'x.claude-code.run.usage', ...usage('big') }),
    at(7, { type: 'x.claude-code.run.usage', ...usage('small') }),
  ]);
  await store.history.caughtUp();
  expect(await store.history.rows('turns', { session: 1, limit: 1 })).toMatchObject([{ run: 'r0', inputTokens: 10, outputTokens: 2, cacheWriteTokens: 8 }]);
  expect(await store.history.rows('usages')).toMatchObject([{ turn: 1, model: 'big', cacheWrite1hTokens: 3 }, { turn: 1, model: 'small' }]);
});

it('a reader gets each session that changed once, with its latest state, also after a restart', async () => {
  await using store = await testStore();
  const { history } = store;
  let calls = 0;
  history.onChange(() => (calls += 1));
  await history.append([at(0, { type: 'run.started' }), at(1, { type: 'tool.requested', data }), at(0, { session: 's2' })]);
  await history.caughtUp();
  await expect.poll(() => calls).toBeGreaterThan(0);
  const changes = (await history.changes(0)).sessions;
  expect(changes.map(({ session }) => session).sort()).toEqual(['s1', 's2']);
  expect(await history.changes(0, 1)).toEqual({ sessions: changes.slice(0, 1), deleted: [], revision: changes[0]?.revision });
  const last = history.revision();
  expect(await history.changes(last)).toEqual({ sessions: [], deleted: [], revision: last });
  const again = await store.reopen();
  expect(again.revision()).toBe(last);
  await again.append([at(3, { type: 'run.finished' })]);
  await again.append([at(2, { type: 'tool.completed', data })]);
  await again.caughtUp();
  // The late Event changed the session as well.
  expect(await again.changes(last)).toMatchObject({ sessions: [{ session: 's1', activity: { calls: 1, openCalls: [] } }] });
});

it('the history marks a call as failed if a transcript says so after its end', async () => {
  await using store = await testStore();
  const call = { tool: { name: 'Bash', call_id: 'c' } };
  await store.history.append([at(0, { type: 'tool.completed', data: { ...call, status: 'unknown' } }), at(1, { type: 'x.codex.tool.status', data: { ...call, status: 'error' } })]);
  await store.history.caughtUp();
  expect(await store.history.rows('calls', { outcomes: ['failed'] })).toMatchObject([{ tool: 'Bash' }]);
});

it('a session is read again if its first Event arrives last', async () => {
  await using store = await testStore();
  const { history } = store;
  for (const event of [at(2, { run: 'r' }), at(1, { run: 'r' }), at(0, { type: 'run.started', run: 'r', data: { prompt: 'Go' } })]) {
    await history.append([event]);
    await history.caughtUp();
  }
  expect(await history.rows('turns')).toMatchObject([{ prompt: 'Go', calls: 2 }]);
  expect(await history.rows('calls')).toHaveLength(2);
});
