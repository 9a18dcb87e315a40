import { copyFileSync } from 'node:fs';

import { tempDir } from '@aepkit/testkit';
import { expect, it, onTestFinished, vi } from 'vitest';

import { type History, openHistory } from '../../src/index.js';
import { at, testStore } from '../support.js';

it('a cursor that a restore has undone continues after the Events of the backup', async () => {
  await using dir = await tempDir();
  vi.useFakeTimers({ toFake: ['Date'] });
  onTestFinished(() => void vi.useRealTimers());
  /** Appends Events a minute after the last ones. */
  async function append<T>(name: string, seqs: number[], then: (history: History) => T) {
    vi.setSystemTime(Date.now() + 60_000);
    const history = await openHistory({ path: dir.file(name) });
    try {
      await history.append(seqs.map((seq) => at(seq)));
      return await then(history);
    } finally {
      await history.close();
    }
  }

  await append('live.db', [0, 1], () => undefined);
  copyFileSync(dir.file('live.db'), dir.file('backup.db'));
  const undone = await append('live.db', [2, 3], (history) => history.cursor());
  const resolved = await append('backup.db', [4, 5, 6], (history) => history.resolveCursor(undone));
  expect(resolved).toEqual({ offset: 2, hasGap: true });
});

it("a loss doesn't count as an Event, or hold up the search index", async () => {
  await using store = await testStore();
  const { history } = store;
  await history.append([at(0)]);
  await history.missed();
  await history.caughtUp('search');
  expect([history.offset(), (await history.stats()).events]).toEqual([2, 1]);
});
