import {
  chmodSync,
  closeSync,
  existsSync,
  openSync,
  readFileSync,
  statSync,
  writeFileSync,
  writeSync,
} from 'node:fs';

import { tempDir } from '@aepkit/testkit';
import { expect, it } from 'vitest';

import { PAGE_BYTES, withDatabase } from '../../src/database.js';
import { startDeletion } from '../../src/deletion.js';
import { backupHistory, openHistory, rescueHistory, restoreHistory } from '../../src/index.js';
import { at, query, testStore } from '../support.js';

const prompt = (seq: number, session: string) =>
  at(seq, {
    session,
    source: `aep://test/${session}`,
    type: 'run.started',
    run: `r${seq}`,
    data: { prompt: `word ${'x'.repeat(500)}` },
  });

/** Erases pages in the middle of a file. */
function damage(path: string, part: number): void {
  const { size } = statSync(path);
  const file = openSync(path, 'r+');
  writeSync(
    file,
    Buffer.alloc(Math.floor((size * part) / 8192) * 8192),
    0,
    undefined,
    Math.floor(size / 3 / 8192) * 8192,
  );
  closeSync(file);
}

it('a backup that is made during writes can be restored, with marks and checkpoints', async () => {
  await using store = await testStore();
  const { history, path } = store;
  await history.append(Array.from({ length: 1000 }, (_, seq) => prompt(seq, 's1')));
  await history.mark(1, { name: 'Shop', pinned: true });
  await history.setCheckpoint('sent', 7);
  const copy = `${path}.copy`;
  const making = backupHistory(path, copy);
  await Promise.all(
    Array.from({ length: 20 }, (_, index) => history.append([prompt(1000 + index, 's1')])),
  );
  await making;
  await expect(backupHistory(path, copy)).rejects.toThrow('already exists');
  expect(() => restoreHistory(path, copy)).toThrow(expect.objectContaining({ code: 'locked' }));
  await history.append([prompt(2000, 'later')]);
  await history.close();
  chmodSync(copy, 0o444);
  const replaced = restoreHistory(path, copy);
  if (process.platform !== 'win32') expect(statSync(path).mode & 0o777).toBe(0o600);
  const restored = await store.reopen();
  expect((await restored.stats()).events).toBeGreaterThanOrEqual(1000);
  expect(await restored.sessions()).toMatchObject([
    { session: 's1', marks: { name: 'Shop', pinned: true } },
  ]);
  expect(await restored.checkpoint('sent')).toBe(7);
  const old = await openHistory({ path: replaced! });
  expect((await old.stats()).events).toBe(1021);
  await old.close();
});

it('a restore changes nothing if the backup cannot be used', async () => {
  await using store = await testStore();
  await using folder = await tempDir();
  await store.history.append(Array.from({ length: 1000 }, (_, seq) => prompt(seq, 's1')));
  const [damaged, other] = [folder.file('damaged'), folder.file('other')];
  await backupHistory(store.path, damaged);
  damage(damaged, 0.2);
  writeFileSync(other, 'not a history');
  await store.history.close();
  expect(() => restoreHistory(store.path, damaged)).toThrow(
    expect.objectContaining({ code: 'corrupt' }),
  );
  expect(() => restoreHistory(store.path, other)).toThrow(
    expect.objectContaining({ code: 'not-a-history' }),
  );
  expect(() => restoreHistory(store.path, folder.file('none'))).toThrow(
    expect.objectContaining({ code: 'not-a-history' }),
  );
  expect((await (await store.reopen()).stats()).events).toBe(1000);
});

it('a rescue saves what is readable of a damaged history, which then works again', async () => {
  await using store = await testStore();
  for (let session = 0; session < 30; session += 1) {
    await store.history.append(Array.from({ length: 100 }, (_, seq) => prompt(seq, `s${session}`)));
  }
  await store.history.delete([1]);
  await store.history.close();
  damage(store.path, 0.1);
  const { events, lost, damaged } = rescueHistory(store.path);
  expect(events).toBeGreaterThan(1500);
  expect(lost).toBe(2900 - events);
  expect(existsSync(damaged!)).toBe(true);
  const history = await store.reopen();
  await history.caughtUp();
  expect(await query(history)).toHaveLength(events);
  expect(await history.stats()).toMatchObject({ events });
  const sessions = await history.sessions({ limit: Infinity });
  expect(sessions.reduce((total, { activity }) => total + (activity?.turns ?? 0), 0)).toBe(events);
  expect((await history.search({ text: 'word' })).hits).toHaveLength(50);
  // Deleted sessions stay deleted, and known Events are known.
  expect(await history.append([prompt(0, 's0'), (await query(history))[0]!])).toEqual([
    'duplicate',
    'duplicate',
  ]);
});

/** Erases the last page of a table. */
function damageEnd(path: string, table: string): void {
  const page = withDatabase(path, (db) =>
    db.value(
      "SELECT pageno FROM dbstat WHERE name = ? AND pagetype = 'leaf' ORDER BY path DESC",
      table,
    ),
  );
  writeFileSync(path, readFileSync(path).fill(0, (page! - 1) * PAGE_BYTES, page! * PAGE_BYTES));
}

it.each(['events', 'sessions', 'deleted', 'sources', 'state', 'checkpoints'])(
  'a rescue keeps the readable marks, checkpoints and deletions if the end of %s is damaged',
  async (table) => {
    await using store = await testStore();
    const events = Array.from({ length: 600 }, (_, index) => prompt(0, `s${index}`));
    await store.history.append(events);
    await store.history.mark(1, { name: 'Shop', pinned: true, seenAt: 9 });
    await store.history.delete(Array.from({ length: 200 }, (_, index) => index + 2));
    for (const name of ['seenAt', 'sent to team', 'received from laptop']) {
      await store.history.setCheckpoint(name, 7);
    }
    await store.history.close();
    damageEnd(store.path, table);
    const { lost } = rescueHistory(store.path);
    const history = await store.reopen();
    expect(history.offset()).toBe(600);
    expect(await history.sessions({ sessionId: 1 })).toMatchObject([
      { marks: { name: 'Shop', pinned: true } },
    ]);
    expect(await history.append([events[1]!])).toEqual(['duplicate']);
    if (table === 'checkpoints') return;
    expect([await history.checkpoint('seenAt'), await history.checkpoint('sent to team')]).toEqual([
      7, 7,
    ]);
    // Without `state`, deleted Events count as lost.
    expect(lost > 0).toBe(table === 'events' || table === 'state');
    expect(await history.checkpoint('received from laptop')).toBe(lost > 0 ? undefined : 7);
  },
);

it('after a rescue, a new Event comes after the offset that was sent, even if only the checkpoint knows that offset', async () => {
  await using store = await testStore();
  await store.history.append([prompt(0, 'old')]);
  await store.history.setCheckpoint('sent to team', 5);
  await store.history.setCheckpoint('received from laptop', 900);
  await store.history.close();
  expect(rescueHistory(store.path)).toMatchObject({ events: 1, lost: 4 });
  const history = await store.reopen();
  await history.append([prompt(0, 'new')]);
  expect(await query(history, { after: 5 })).toMatchObject([
    { offset: 6, event: { session: 'new' } },
  ]);
});

it('a rescue does not reuse the offsets of deleted Events if the state is damaged', async () => {
  await using store = await testStore();
  await store.history.append([prompt(0, 'kept'), prompt(0, 'deleted')]);
  await store.history.delete([2]);
  await store.history.close();
  damageEnd(store.path, 'state');
  rescueHistory(store.path);
  expect((await store.reopen()).offset()).toBe(2);
});

it('a deletion that was interrupted before a rescue still removes its text, and the damaged file', async () => {
  await using store = await testStore();
  await store.history.append([prompt(0, 'a-secret'), prompt(0, 'other')]);
  await store.history.close();
  withDatabase(store.path, (db) => startDeletion(db, [1], 'request'));
  const { damaged } = rescueHistory(store.path);
  // It waits for the deletion that continues at the start.
  await (await store.reopen()).prune({});
  await store.history.close();
  expect(readFileSync(store.path).includes('a-secret')).toBe(false);
  expect(existsSync(damaged!)).toBe(false);
});
