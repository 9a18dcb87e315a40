import type { JsonObject, WireEvent } from '@aepkit/envelope';
import { tempDir } from '@aepkit/testkit';
import { expect, it, vi } from 'vitest';

import { addContent } from '../../src/add-content.js';
import { Database } from '../../src/database.js';
import { startDeletion } from '../../src/deletion.js';
import { deriveSome, isDerived } from '../../src/derive.js';
import { toBatch } from '../../src/group-commit.js';
import { migrate } from '../../src/migrations.js';
import { MAX_SAVEPOINT_BYTES } from '../../src/savepoints.js';
import { readState, ROW_TABLES } from '../../src/schema.js';
import { createScrub } from '../../src/scrub.js';
import { Writer } from '../../src/writer.js';
import { readInput } from '../derived-record.js';
import { derive } from '../in-process.js';
import { at } from '../support.js';

const ARRIVAL = Date.parse('2026-01-02T00:00:00Z');
/** A value of `PRAGMA temp_store`. */
const IN_MEMORY = 2;

function open(path = ':memory:') {
  const db = new Database(path);
  if (db.value('PRAGMA user_version') === 0) migrate(db, 0);
  db.exec('PRAGMA synchronous = OFF');
  const writer = new Writer(db, { path });
  return {
    db,
    commit(events: readonly WireEvent[]): void {
      const [rows, sender, mayAdopt, sessions] = toBatch(events);
      writer.commit([[rows, sender, mayAdopt, sessions, ARRIVAL]]);
    },
    isCurrent: () => isDerived(db, { part: 'rows', upTo: writer.offset }),
    /** Finishes deriving, and returns the activities and rows by the name of their session. */
    dump() {
      deriveSome(db, { part: 'rows', upTo: writer.offset }, Infinity);
      const activities = db.column<string>(
        'SELECT json FROM activities JOIN sessions USING (session) ORDER BY name',
      );
      const rows = ROW_TABLES.map((table) =>
        db.all(`SELECT ${table}.*, name AS sessionId FROM ${table}
          JOIN sessions ON session = ${table}.sessionId ORDER BY name, number`),
      );
      return [activities.map((json) => JSON.parse(json) as unknown), ...rows];
    },
    [Symbol.dispose]: () => db.close(),
  };
}

function byPosition({ event: a }: WireEvent, { event: b }: WireEvent): number {
  return (a.epoch ?? 0) - (b.epoch ?? 0) || (a.seq ?? 0) - (b.seq ?? 0);
}

function inOrder(events: readonly WireEvent[]): unknown {
  using store = open();
  store.commit(events.toSorted(byPosition));
  return store.dump();
}

/** An Event of a session whose turns have a start, four calls and an end. */
function step(seq: number, epoch = 0): WireEvent {
  const place = seq % 10;
  const call = place % 2 === 1 ? 'tool.requested' : 'tool.completed';
  const type = { 0: 'run.started', 9: 'run.finished' }[place] ?? call;
  const data = { prompt: `prompt ${seq}`, tool: { name: 'Read', call_id: `c${(seq + 1) >> 1}` } };
  const [id, run] = [`e${epoch}-${seq}`, `r${epoch}-${seq - place}`];
  return at(seq, { id, epoch, type, run, time: '2026-01-01T00:00:00Z', capture: 'full', data });
}

function steps(from: number, to: number): WireEvent[] {
  return Array.from({ length: to - from }, (_, index) => step(from + index));
}

it.for<[string, WireEvent[][]]>([
  ['a swap within a batch', [[step(1001), step(1000), step(1002)]]],
  ['a straggler in a later commit', [steps(1001, 1010), steps(1010, 1150), [step(1000)]]],
  ['a straggler for each of two gaps', [[step(1001)], [step(1003)], [step(1000)], [step(1002)]]],
  ['a straggler from the previous epoch', [[step(0, 1)], [step(1000)]]],
])('%s is applied in its own commit, despite an earlier gap that stays', ([, batches]) => {
  using store = open();
  const past = [...steps(0, 5), ...steps(6, 1000)];
  store.commit(past);
  const run = vi.spyOn(store.db, 'run');
  for (const batch of batches) {
    store.commit(batch);
    expect(store.isCurrent()).toBe(true);
  }
  const callWrites = run.mock.calls.filter(([sql]) => sql.includes('INTO calls (sessionId'));
  expect(callWrites.length).toBeLessThanOrEqual(2 * batches.flat().length);
  expect(store.dump()).toEqual(inOrder([...past, ...batches.flat()]));
});

it('a commit leaves a long rollback to the background steps', () => {
  using store = open();
  store.commit([...steps(0, 5), ...steps(6, 1000)]);
  store.commit([step(5)]);
  expect(store.isCurrent()).toBe(false);
  expect(store.dump()).toEqual(inOrder(steps(0, 1000)));
});

/** Delivers the recorded sessions in small commits, with some Events late and others lost. */
function deliverBadly(store: ReturnType<typeof open>, seed: number) {
  let state = seed;
  function random(below: number): number {
    state = (state * 48271) % 0x7fffffff;
    return state % below;
  }
  // `net-diff-3` exhausts the effort of one count, so its result depends on how often we count.
  const events = readInput().filter(
    ({ event }) => event.seq !== undefined && event.session !== 'net-diff-3',
  );
  const { delivered = [], lost = [] } = Object.groupBy(events, () =>
    random(6) === 0 ? 'lost' : 'delivered',
  );
  const arrivals = delivered
    .map((wire, index) => ({ wire, time: index + (random(4) === 0 ? random(6) : 0) }))
    .toSorted((a, b) => a.time - b.time)
    .map(({ wire }) => wire);
  while (arrivals.length > 0) {
    store.commit(arrivals.splice(0, 1 + random(3)));
    if (random(4) > 0) deriveSome(store.db, { part: 'rows', upTo: readState(store.db).offset }, 0);
  }
  return { delivered, lost };
}

it.for([1, 2, 3])('the rows are the same in whatever order Events arrive (seed %i)', (seed) => {
  using store = open();
  const { delivered, lost } = deliverBadly(store, seed);
  expect(store.dump()).toEqual(inOrder(delivered));

  // Applying Events again would hide what a rollback has left behind, so take them away.
  const stragglers = [...Map.groupBy(lost, ({ event }) => event.session).values()].flatMap(
    (missing) => missing.slice(0, 1),
  );
  const { earlier = [], later = [] } = Object.groupBy(delivered, (wire) => {
    const gap = stragglers.find(({ event }) => event.session === wire.event.session);
    return gap !== undefined && byPosition(wire, gap) > 0 ? 'later' : 'earlier';
  });
  for (const { json } of later) store.db.run('DELETE FROM events WHERE json = ?', json);
  store.commit(stragglers);
  expect(store.dump()).toEqual(inOrder([...earlier, ...stragglers]));
});

it('a rollback restores the counts of an earlier turn', () => {
  using store = open();
  const event = (seq: number, type: string, data: JsonObject) =>
    at(seq, { type, data, id: `e${seq}`, run: 'r', capture: 'full' });
  const tool = { name: 'Write', call_id: 'c' };
  const events = [
    event(0, 'session.started', { cwd: '/work' }),
    event(1, 'tool.requested', { tool, args: { file_path: '/tmp/shop/a', content: 'a' } }),
    event(2, 'tool.completed', { tool }),
  ];
  store.commit(events);
  // With this folder, the file no longer counts as a scratch file.
  store.commit([event(4, 'session.started', { cwd: '/tmp/shop' })]);
  expect(store.db.value('SELECT changedFiles FROM turns')).toBe(1);
  store.db.run('DELETE FROM events WHERE seq = 4');
  store.commit([event(3, 'progress.status', {})]);
  expect(store.db.value('SELECT changedFiles FROM turns')).toBe(0);
});

it('an earlier savepoint covers what changes after a later gap is filled', () => {
  using store = open();
  for (const batch of [steps(0, 2), [at(8)], [at(10)], [step(9)]]) store.commit(batch);
  store.db.run('DELETE FROM events WHERE seq > 2');
  const straggler = at(2);
  store.commit([straggler]);
  expect(store.dump()).toEqual(inOrder([...steps(0, 2), straggler]));
});

it('a failed commit leaves the savepoints as they were', () => {
  using store = open();
  store.commit([...steps(0, 4), ...steps(5, 10)]);
  store.db.exec("CREATE TRIGGER fail BEFORE UPDATE ON state BEGIN SELECT raise(ABORT, ''); END");
  store.commit([step(4)]);
  store.db.exec('DROP TRIGGER fail');
  store.commit([step(4)]);
  expect(store.isCurrent()).toBe(true);
  expect(store.dump()).toEqual(inOrder(steps(0, 10)));
});

it('a straggler is still applied after a restart', async () => {
  await using folder = await tempDir();
  {
    using store = open(folder.file('history.db'));
    store.commit([...steps(0, 4), ...steps(5, 10)]);
  }
  using store = open(folder.file('history.db'));
  store.commit([step(4)]);
  expect(store.dump()).toEqual(inOrder(steps(0, 10)));
});

it.for(['this', 'another'])(
  'a rollback does not bring back the state from before %s connection derived added content',
  async (which) => {
    await using folder = await tempDir();
    using store = open(folder.file('history.db'));
    using other = open(folder.file('history.db'));
    const withoutText = at(0, { ...step(0).event, capture: 'metadata', data: {} });
    store.commit([withoutText, ...steps(1, 3), ...steps(5, 10)]);
    addContent(store.db, [step(0).json]);
    if (which === 'another') derive(other.db);
    store.commit([step(4)]);
    derive(store.db);
    store.commit([step(3)]);
    expect(store.dump()).toEqual(inOrder(steps(0, 10)));
  },
);

it('deleting a session drops its savepoints', () => {
  using store = open();
  store.commit([step(0), step(9)]);
  const count = 'SELECT (SELECT count(*) FROM savepoints) + (SELECT count(*) FROM old_turns)';
  expect(store.db.value(count)).toBe(2);
  startDeletion(store.db, [1], 'request');
  expect(store.db.value(count)).toBe(0);
});

it.for(['succeeds', 'fails'])('commits go on after a VACUUM that %s', async (outcome) => {
  await using folder = await tempDir();
  const path = folder.file('history.db');
  using store = open(path);
  // A deletion can't scrub a file with this layout in place.
  store.db.exec('PRAGMA auto_vacuum = INCREMENTAL; VACUUM; PRAGMA journal_mode = WAL');
  store.commit([...steps(0, 4), ...steps(5, 10)]);
  const scrub = () => [...createScrub(store.db, path)()];
  if (outcome === 'fails') {
    vi.spyOn(store.db, 'exec').mockImplementation((sql) => {
      Database.prototype.exec.call(store.db, sql.replace('VACUUM', 'VACUUM missing'));
    });
    expect(scrub).toThrow('unknown database');
  } else scrub();
  store.commit([step(11)]);
  store.commit([step(10)]);
  expect(store.isCurrent()).toBe(true);
  store.commit([step(4)]);
  expect(store.dump()).toEqual(inOrder(steps(0, 12)));
  expect(store.db.value('PRAGMA temp_store')).toBe(IN_MEMORY);
});

it('a session that is full of gaps keeps only its latest savepoints', () => {
  using store = open();
  const data = { tool: { name: 'Bash' }, args: { command: 'x'.repeat(1000) } };
  const call = (seq: number) => at(seq, { type: 'tool.requested', capture: 'full', data });
  for (let seq = 0; seq < 400; seq += 2) store.commit([call(seq)]);
  const bytes = store.db.value('SELECT sum(length(json)) FROM savepoints');
  expect(bytes).toBeGreaterThan(MAX_SAVEPOINT_BYTES / 2);
  expect(bytes).toBeLessThan(MAX_SAVEPOINT_BYTES);
  store.commit([call(391)]);
  expect(store.isCurrent()).toBe(true);
  store.commit([call(1)]);
  expect(store.isCurrent()).toBe(false);
});
