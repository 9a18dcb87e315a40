import type { WireEvent } from '@aepkit/envelope';
import { parseEvent } from '@aepkit/envelope';
import { gate } from '@aepkit/taxonomy';
import { buildWire } from '@aepkit/testkit';
import pg from 'pg';
import { describe, expect, it, onTestFinished } from 'vitest';

import type { Query } from '../../src/database.js';
import { erase } from '../../src/erase.js';
import { PAGE_SIZES } from '../../src/page-sizes.js';
import { PARTITION_SIZE } from '../../src/spans.js';
import { db, expireUpTo, open, server, skipTo, url, useDatabase } from './support.js';

const SMALL_PAGES = { ...PAGE_SIZES, events: 2, sessions: 2, sliceOffsets: PARTITION_SIZE };

const at = (session: string, seq: number | undefined, more = {}) =>
  buildWire({
    id: `${session}:${seq}`,
    session,
    seq,
    type: seq === undefined ? 'attention.routed' : 'progress.status',
    capture: 'full',
    data: { message: `Secret of ${session}` },
    ...more,
  });
const lowered = (wire: WireEvent): string => gate(wire, 'none').json;

async function readTexts(table = 'events'): Promise<string[]> {
  const rows = await db.read<{ json: string }>(`SELECT json FROM aepkit.${table} ORDER BY pos`);
  return rows.map(({ json }) => json);
}

/** Looks in every table, including any that's added later. */
function findTablesWith(text: string): Promise<unknown[]> {
  const sql = `SELECT relname FROM pg_class
    WHERE CASE WHEN relnamespace = 'aepkit'::regnamespace AND relkind = 'r'
      THEN strpos(query_to_xml('TABLE ' || oid::regclass, true, false, '')::text, $1) > 0 END`;
  return db.read(sql, text);
}

const eraseThrough = (write: Query) =>
  erase('kim', { dryRun: false, select: db.read, write, pageSizes: SMALL_PAGES });

/** Returns a query that runs `task` before it first lowers rows of `events`. */
function beforeLowering(task: () => Promise<unknown>): Query {
  let done: Promise<unknown> | undefined;
  return async (sql, ...values) => {
    if (sql.includes('UPDATE aepkit.events')) await (done ??= task());
    return db.read(sql, ...values);
  };
}

describe('an erasure in PostgreSQL (needs an installed server)', { timeout: 120_000 }, () => {
  useDatabase();

  it('leaves the text in no table, across pages, sources and partitions', async () => {
    const log = await open({ pageSizes: SMALL_PAGES });
    const long = `kim/${'x'.repeat(700)}`;
    const names = ['kim', 'kim/a', `${long}1`, `${long}2`, `${long}3`];
    const early = names.flatMap((name) => [undefined, 0, 1, 2].map((seq) => at(name, seq)));
    const late = [at('kim', 3), at('kim', 0, { source: 'aep://other/agent/a' }), at('ada', 0)];
    await log.append([...early, ...early]);
    await skipTo(PARTITION_SIZE);
    await log.append([...late, ...late]);
    expect(await findTablesWith('Secret of kim')).toHaveLength(3);

    expect(await log.erase('kim')).toEqual({ events: 22, sessions: 5 });
    expect(await findTablesWith('Secret of kim')).toEqual([]);
    expect(await findTablesWith('Secret of ada')).toHaveLength(2);
  });

  it('stores no resend with its text, though live readers in every process get one', async () => {
    const [here, there] = [await open(), await open()];
    const [kim, ada] = [at('kim', 0), at('ada', 0)];
    await here.append([kim, ada]);
    await here.erase('kim');
    await there.shared.sync();
    const live: string[] = [];
    there.onCommit(({ events }) => live.push(...events.map(({ json }) => json)));

    expect(await here.append([kim, ada])).toEqual(['duplicate', 'duplicate']);
    await there.shared.sync();
    expect(live).toEqual([lowered(kim), ada.json]);
    expect(await findTablesWith('Secret of kim')).toEqual([]);
  });

  it('stores no resend with text, even if the original had none', async () => {
    const log = await open();
    const wire = at('kim', 0);
    await log.append([parseEvent(lowered(wire))]);
    expect(await log.erase('kim')).toEqual({ events: 0, sessions: 0 });
    await log.append([wire]);
    expect(await findTablesWith('Secret of kim')).toEqual([]);
  });

  it('covers a resend that is still being committed when the last Event is lowered', async () => {
    const wire = at('kim', 0);
    await (await open()).append([wire]);
    const connectionString = `${url}?password=${encodeURIComponent(server.password)}`;
    const sender = new pg.Client({ connectionString });
    await sender.connect();
    onTestFinished(() => sender.end());
    await sender.query('BEGIN; UPDATE aepkit.head SET pos = 2');
    await sender.query("INSERT INTO aepkit.repeats VALUES (2, $1, 'owner')", [wire.json]);

    const erasing = eraseThrough(db.read);
    await expect.poll(() => db.read('SELECT FROM pg_locks WHERE NOT granted')).toHaveLength(1);
    expect(await readTexts()).toEqual([lowered(wire)]);
    await sender.query('COMMIT');
    await erasing;
    expect(await readTexts('repeats')).toEqual([lowered(wire)]);
  });

  it('leaves each Event whole or lowered wherever it stops, and the next call finishes', async () => {
    const log = await open();
    const events = [0, 1, 2, 3, 4].map((seq) => at('kim', seq));
    await log.append([...events, ...events]);
    let writes = 0;
    const failSecond: Query = (sql, ...values) => {
      writes += 1;
      return writes === 1 ? db.read(sql, ...values) : Promise.reject(new Error('killed'));
    };
    const counts = [];
    while ((await log.erase('kim', { dryRun: true })).events > 0) {
      writes = 0;
      await expect(eraseThrough(failSecond)).rejects.toThrow('killed');
      const texts = await readTexts();
      const count = events.filter((wire, index) => texts[index] === lowered(wire)).length;
      expect(texts.slice(count)).toEqual(events.slice(count).map(({ json }) => json));
      counts.push(count);
    }
    expect(counts).toEqual([0, 0, 0, 2, 4, 5]);
    expect(await findTablesWith('Secret')).toEqual([]);
  });

  it('leaves alone an Event that a failover has put at the same offset', async () => {
    await (await open()).append([at('kim', 0)]);
    const { json } = at('ada', 0);
    await eraseThrough(beforeLowering(() => db.read('UPDATE aepkit.events SET json = $1', json)));
    expect(await readTexts()).toEqual([json]);
  });

  it('leaves nothing behind once retention has removed its Events, even halfway', async () => {
    const log = await open();
    await log.append([at('kim', 0)]);
    await log.erase('kim');
    await log.append([at('kim', 1)]);
    await eraseThrough(beforeLowering(() => expireUpTo(2)));
    expect(await db.read('SELECT FROM aepkit.erased')).toEqual([]);
  });
});
