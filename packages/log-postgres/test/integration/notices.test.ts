import { buildWire } from '@aepkit/testkit';
import { withResolvers } from '@aepkit/utils';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';

import { migrate } from '../../src/migrations.js';
import { MIGRATIONS } from '../../src/schema.js';
import { db, openThrough, useDatabase } from './support.js';

/** Commits an Event while a second one waits, whose commit `second` runs. Timers stand still. */
async function commitTwo(second: (run: () => Promise<unknown[]>) => Promise<unknown[]>) {
  const notices: unknown[] = [];
  const next = withResolvers<unknown>();
  let commits = 0;
  const log = await openThrough(<Row>(sql: string, ...values: readonly unknown[]) => {
    const run = () => db.log<Row>(sql, ...values);
    if (sql.includes('pg_notify')) notices.push(String(values[0]).split(' ')[1]);
    if (!sql.includes('aepkit.append')) return run();
    commits += 1;
    if (commits > 1) return second(run) as Promise<Row[]>;
    next.resolve(log.append([buildWire({ seq: 1 })]).catch(() => undefined));
    return run();
  });
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  await log.append([buildWire({ seq: 0 })]);
  return { log, notices, settled: next.promise };
}

const fail = () => Promise.reject(new Error('cut'));

describe('notices of commits (needs an installed server)', { timeout: 120_000 }, () => {
  useDatabase();
  beforeEach(() => migrate(db.log, MIGRATIONS), 60_000);
  afterEach(() => void vi.useRealTimers());

  it('consecutive commits share one, which the last sends at once', async () => {
    const { notices, settled } = await commitTwo((run) => run());
    await settled;
    expect(notices).toEqual(['commit']);
    await vi.advanceTimersByTimeAsync(10);
    expect(notices).toEqual(['commit']);
  });

  it('a commit gets its own if the next one fails', async () => {
    const { notices, settled } = await commitTwo(fail);
    await settled;
    await vi.advanceTimersByTimeAsync(10);
    expect(notices).toEqual(['commit']);
  });

  it('a commit gets its own if the next one hangs', async () => {
    const released = withResolvers();
    const { notices } = await commitTwo((run) => released.promise.then(run));
    await vi.advanceTimersByTimeAsync(10);
    released.resolve();
    expect(notices).toEqual(['commit']);
  });

  it('closing the log sends the one that is waiting', async () => {
    const { log, notices } = await commitTwo(fail);
    await log.close();
    expect(notices).toEqual(['commit']);
  });
});
