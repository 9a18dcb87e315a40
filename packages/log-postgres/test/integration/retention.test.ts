import { buildWire } from '@aepkit/testkit';
import { systemTimers } from '@aepkit/utils';
import { expect, it, vi } from 'vitest';

import type { Query } from '../../src/database.js';
import { expire } from '../../src/retention.js';
import { db, open, openThrough, useDatabase } from './support.js';

const DAY_MS = 86_400_000;

useDatabase();

const LIMIT = 'aepkit.retentionMs';

/** Stores a command, and two Events of which one is repeated, as if that was a year ago. */
async function storeOldEvents(): Promise<void> {
  const log = await open({ retentionMs: 7 * DAY_MS });
  const [first, second] = [buildWire({ id: 'a', seq: 0 }), buildWire({ id: 'b', seq: 1 })];
  await log.append([first, second, first, buildWire({ type: 'control.cancel', seq: undefined })]);
  await log.close();
  await db.read("UPDATE aepkit.commits SET at = now() - interval '1 year'");
}

it('without a limit, a log that had one keeps everything, and records that', async () => {
  await storeOldEvents();
  // Lets the upkeep run without waiting for its minute.
  const { setTimeout } = systemTimers;
  using _ = vi
    .spyOn(systemTimers, 'setTimeout')
    .mockImplementation((callback, ms) => setTimeout(callback, Math.min(ms, 10)));
  const query = vi.fn(db.read);
  const log = await openThrough(query as Query);
  const countUpkeeps = () => query.mock.calls.filter(([sql]) => sql.includes('tidy')).length;
  await expect.poll(countUpkeeps, { timeout: 60_000 }).toBeGreaterThan(2);
  expect(await db.read('SELECT FROM aepkit.events')).toHaveLength(3);
  expect(await log.bookmark(LIMIT)).toBe('Infinity');
});

it('a limit warns that it has been lowered, and reports the Events that it deletes', async () => {
  await storeOldEvents();
  const [onWarning, onDelete] = [vi.fn(), vi.fn()];
  await open({ retentionMs: 1000, onWarning, onDelete });
  expect(onWarning.mock.calls).toEqual([
    ['deleting Events beyond 1 second. The log had a limit of 7 days'],
  ]);
  await expect
    .poll(() => onDelete.mock.calls, { timeout: 60_000 })
    .toEqual([[{ reason: 'age', events: 3 }]]);
  expect(await db.read('SELECT FROM aepkit.events')).toEqual([]);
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
