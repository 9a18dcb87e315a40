import { buildWire } from '@aepkit/testkit';
import { expect, it, vi } from 'vitest';

import { expire } from '../../src/retention.js';
import { db, open, useDatabase } from './support.js';

const DAY_MS = 86_400_000;

useDatabase();

/** Leaves a log from before limits were recorded, with two Events of these ages in days. */
async function storeUnrecorded(oldest: number, newest: number): Promise<void> {
  const log = await open();
  for (const seq of [0, 1]) await log.append([buildWire({ id: `e${seq}`, seq })]);
  await log.close();
  await db.read(`DELETE FROM aepkit.bookmarks; UPDATE aepkit.commits
    SET at = now() - interval '1 day' * CASE pos WHEN 2 THEN ${newest} ELSE ${oldest} END`);
}

it.each([30 * DAY_MS, Infinity])(
  'a log that kept %d ms is refused without a retention, until one is set',
  async (retentionMs) => {
    await open({ retentionMs });
    for (const _attempt of [1, 2]) {
      await expect(open()).rejects.toMatchObject({ code: 'limit-unset', recorded: retentionMs });
    }
    const onWarning = vi.fn();
    await open({ retentionMs: 7 * DAY_MS, onWarning });
    expect(onWarning).toHaveBeenCalledWith(
      expect.stringContaining('deleting Events beyond 7 days'),
    );
    await open();
  },
);

it('a log without a record is refused if its Events span a tenth more than the default', async () => {
  await storeUnrecorded(7.8, 0);
  await expect(open()).rejects.toThrow(/holds 8 days of Events.*Set retentionMs/);
  const onWarning = vi.fn();
  await open({ retentionMs: DAY_MS, onWarning });
  expect(onWarning).toHaveBeenCalledWith(expect.stringContaining('deleting Events beyond 1 day'));
});

it('a log that was switched off for two weeks opens', async () => {
  await storeUnrecorded(21.5, 14);
  expect((await open()).offset()).toBe(2);
});

it.each([
  { clock: 'behind', ages: [8, 1, 365, 0], kept: 3 },
  { clock: 'ahead', ages: [8, -365, 8, 0], kept: 1 },
])(
  "a commit from a clock that was a year $clock doesn't change when others expire",
  async ({ ages, kept }) => {
    const log = await open();
    for (const seq of ages.keys()) await log.append([buildWire({ id: `e${seq}`, seq })]);
    await log.close();
    await db.read(`UPDATE aepkit.commits
    SET at = now() - interval '1 day' * (ARRAY[${ages.join()}])[pos] WHERE pos > 0`);
    await expire(db.read, 7 * DAY_MS);
    expect(await db.read('SELECT FROM aepkit.events')).toHaveLength(kept);
  },
);
