import type { StatementSync } from 'node:sqlite';

import { expect, it } from 'vitest';

import { Database } from '../src/database.js';
import { startDeletion } from '../src/deletion.js';
import { deriveSome } from '../src/derive.js';
import { findStoredIds } from '../src/event-queries.js';
import { toBatch } from '../src/group-commit.js';
import { migrate } from '../src/migrations.js';
import { resolveOptions } from '../src/options.js';
import { PAGE_SIZES } from '../src/page-sizes.js';
import { createQueries } from '../src/read-history.js';
import { Reader } from '../src/reader.js';
import { replay } from '../src/replay.js';
import { Writer } from '../src/writer.js';
import { ALL, at, command, from, position } from './support.js';

class Explaining extends Database {
  readonly plans: string[] = [];

  override prepare(sql: string): StatementSync {
    for (const { detail } of super.prepare(`EXPLAIN QUERY PLAN ${sql}`).all()) {
      this.plans.push(String(detail));
    }
    return super.prepare(sql);
  }
}

it('no query scans all Events or sessions to find a few', async () => {
  const db = new Explaining(':memory:');
  migrate(db, 0);
  const writer = new Writer(db, resolveOptions({ path: 'unused', buffer: 1 }));
  writer.commit([
    toBatch([
      at(2),
      at(3),
      at(1, { type: 'run.started', data: { prompt: 'word' } }),
      command(),
      command('s2'),
    ]),
  ]);
  deriveSome(db, { part: 'search', upTo: writer.offset }, Infinity);
  for (const start of [
    ALL,
    from(position(0), position(0, 0, 'unknown')),
    { type: 'offset', offset: 0 } as const,
  ]) {
    for (const hint of [
      { typePrefixes: ['run.'] },
      { typePrefixes: undefined, sessionPrefixes: ['s1'] },
    ]) {
      // `upTo` is far enough for a replay from an offset to look up its Events.
      const bounds = { buffer: 1, upTo: 10_000, wanted: undefined, pageSizes: PAGE_SIZES };
      Array.from(replay(db, start, { ...bounds, ...hint }));
    }
  }
  const history = createQueries(new Reader('unused', db));
  for (const query of [{}, { sessionId: 1 }, { session: 's1' }, { sessionIds: [1, 2] }]) {
    await history.sessions(query);
  }
  for (const query of [
    {},
    { session: 's1', after: 1 },
    { session: 's1', order: 'descending' } as const,
  ]) {
    await Array.fromAsync(history.events(query));
  }
  await Promise.all([
    history.search({}),
    history.search({ text: 'word' }),
    history.changes(0),
    history.has(undefined, 'e'),
    history.event('s', 'e'),
  ]);
  findStoredIds(db, ['e']);
  startDeletion(db, [1], 'retention');
  const { plans } = db;
  db.close();
  expect(plans.filter((plan) => plan.startsWith('SEARCH')).length).toBeGreaterThan(20);
  expect(plans).toContain('SEARCH calls USING INDEX calls_by_start (sessionId=? AND startEvent=?)');
  expect(plans).toContain('SEARCH calls USING INDEX calls_by_end (sessionId=? AND endEvent=?)');
  expect(
    plans.filter((plan) => /^SCAN (?:events|sessions|sources|calls|turns)\b/.test(plan)),
  ).toEqual([]);
});
