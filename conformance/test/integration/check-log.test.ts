import { openHistory } from '@aepkit/history';
import { type EventLog, memoryLog } from '@aepkit/hub';
import { openFileLog } from '@aepkit/log-jsonl';
import { openPostgresLog } from '@aepkit/log-postgres';
import { tempDir } from '@aepkit/testkit';
import { hasPostgres, startPostgres } from '@aepkit/testkit/postgres';
import { expect, it, onTestFinished } from 'vitest';

import { checkLog, type LogTarget } from '../../src/log.js';

const SHARED = ['shared', 'shared-cursor'];

async function check(open: LogTarget['open']) {
  const results = await Array.fromAsync(checkLog({ open }));
  return {
    failed: results.filter(({ result }) => result === 'failed'),
    skipped: results.filter(({ result }) => result === 'skipped').map(({ name }) => name),
  };
}

it.each([
  [
    'memory',
    () => memoryLog(),
    [
      'restart',
      'restart-cursor',
      ...SHARED,
      'close',
      'backfill',
      'restart-follow',
      'shared-follow',
    ],
  ],
  ['files', openFileLog, [...SHARED, 'shared-follow']],
  ['SQLite', openHistory, [...SHARED, 'shared-follow']],
])('the log in %s keeps the contract', async (_, open, skipped) => {
  await using dir = await tempDir();
  expect(await check(() => open({ path: dir.file('log') }))).toEqual({ failed: [], skipped });
});

it('the log in PostgreSQL keeps all of the contract', async ({ skip }) => {
  skip(!hasPostgres, 'needs PostgreSQL');
  const { url, password, remove } = await startPostgres();
  onTestFinished(remove);
  expect(await check(() => openPostgresLog({ url, password }))).toEqual({
    failed: [],
    skipped: [],
  });
});

it.each<[string, (log: EventLog) => Partial<EventLog>]>([
  ['commit-order', (log) => ({ append: (batch) => log.append(batch.toReversed()) })],
  [
    'duplicates',
    (log) => ({ append: async (batch) => (await log.append(batch)).map(() => 'admitted') }),
  ],
  [
    'exact-text',
    (log) => ({
      append: (batch) =>
        log.append(batch.map(({ event }) => ({ event, json: JSON.stringify(event) }))),
    }),
  ],
  ['replay-order', (log) => ({ replay: (from) => log.replay(from, Infinity) })],
  ['senders', () => ({ findOwner: async () => undefined })],
  ['flood', (log) => ({ append: (batch) => log.append(batch) })],
  ['command-ids', () => ({ findOriginal: async () => undefined })],
  ['cursor', (log) => ({ resolveCursor: async () => ({ offset: log.offset(), hasGap: false }) })],
  ['forged-cursor', () => ({ resolveCursor: async () => ({ offset: 0, hasGap: true }) })],
  ['missed', () => ({ missed: () => undefined })],
  [
    'many-sessions',
    (log) => ({
      replay: (from, upTo) =>
        log.replay(from.type === 'offset' ? { ...from, skipEvicted: true } : from, upTo),
    }),
  ],
  [
    'depth',
    (log) => ({ append: (batch) => log.append(batch.filter(({ event }) => event.seq !== 2)) }),
  ],
  ['overlapping-replay', (log) => ({ replay: (from, upTo) => log.replay(from, upTo - 1) })],
  [
    'first-cursor',
    (log) => ({ resolveCursor: async () => ({ offset: log.offset(), hasGap: true }) }),
  ],
  ['bookmarks', () => ({ setBookmark: async () => undefined })],
  ['restart', () => ({ durable: true })],
  ['restart-cursor', () => ({ durable: true })],
])('the check %s catches a log that breaks its rule', async (name, mistake) => {
  const open = () => {
    const log = memoryLog();
    return { ...log, ...mistake(log) };
  };
  const results = checkLog({ open });
  let result = await results.next();
  while (result.done !== true && result.value.name !== name) result = await results.next();
  expect(result.value).toMatchObject({ name, result: 'failed' });
});
