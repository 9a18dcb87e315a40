import { buildWire } from '@aepkit/testkit';
import { describe, expect, it } from 'vitest';

import type { Query } from '../../src/database.js';
import { PARTITION_SIZE } from '../../src/spans.js';
import { db, expireUpTo, open, openThrough, skipTo, useDatabase } from './support.js';

const heartbeat = () => buildWire({ type: 'agent.heartbeat', session: undefined, seq: undefined });

/** Dates each commit as many seconds after 1970 as its offset. */
const dateByOffset = () => db.read('UPDATE aepkit.commits SET at = to_timestamp(pos)');

describe('what named consumers need (needs an installed server)', { timeout: 120_000 }, () => {
  useDatabase();

  it('dates an offset by the commit of the next Event, even in a later partition', async () => {
    const log = await open();
    await log.append([buildWire({ seq: 0 }), buildWire({ seq: 1 })]);
    await log.append([heartbeat()]);
    await skipTo(2 * PARTITION_SIZE);
    await log.append([buildWire({ seq: 2 })]);
    await dateByOffset();
    const last = log.offset() * 1000;
    expect(await Promise.all([0, 1, 2, 3].map(log.findTime))).toEqual([2000, 2000, last, last]);
  });

  it('keeps names through retention, and passes over the Events that it has removed', async () => {
    const log = await open();
    await log.names.compareAndSet('mail', undefined, 'here');
    for (const seq of [0, 1]) await log.append([buildWire({ seq })]);
    await log.findTime(0);
    await expireUpTo(1);
    await dateByOffset();
    expect(await log.findTime(0)).toBe(2000);
    await expireUpTo(2);
    expect(await log.findTime(0)).toBeUndefined();
    expect(await log.names.list()).toEqual(new Map([['mail', 'here']]));
  });

  it('gives each save in a group its own result, while another process saves the same names', async () => {
    const logs = [await open(), await open()] as const;
    const names = Array.from({ length: 300 }, (_, index) => `worker-${index}`);
    await Promise.all(names.map((name) => logs[0].names.compareAndSet(name, undefined, 'old')));
    const save = async (index: 0 | 1, ordered: string[]) => {
      const saves = ordered.map((name) => logs[index].names.compareAndSet(name, 'old', `${index}`));
      const results = await Promise.all(saves);
      return ordered.filter((_, at) => results[at]).map((name) => [name, `${index}`] as const);
    };
    const won = (await Promise.all([save(0, names), save(1, names.toReversed())])).flat();
    expect(won).toHaveLength(names.length);
    expect(await logs[0].names.list()).toEqual(new Map(won));
  });

  it('reads past the same heartbeats only once, unless a failover has undone them', async () => {
    await open();
    let searches = 0;
    const query: Query = (sql, ...values) => {
      if (sql.includes('AS first ON true')) searches += 1;
      return db.read(sql, ...values);
    };
    const log = await openThrough(query);
    await log.append([heartbeat(), heartbeat()]);
    expect([await log.findTime(0), await log.findTime(0), searches]).toEqual([
      undefined,
      undefined,
      1,
    ]);

    await db.read(`DELETE FROM aepkit.commits WHERE pos > 0;
      DELETE FROM aepkit.events;
      UPDATE aepkit.head SET pos = 0`);
    await log.shared.sync();
    await log.append([buildWire()]);
    expect(await log.findTime(0)).toBeDefined();
  });
});
