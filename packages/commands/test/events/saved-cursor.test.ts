import { tempDir } from '@aepkit/testkit';
import { expect, it } from 'vitest';

import { openSessionStore } from '../../src/events/position-file.js';

it('aep tail keeps its cursor beside its positions, and drops both when it starts over', async () => {
  await using dir = await tempDir();
  const open = (isResumed: boolean) => openSessionStore({ path: dir.file('state'), isResumed });
  const position = { source: 'aep://test', session: 's1', epoch: 0, seq: 1 };
  const first = await open(false);
  await first.saveCursor!('log:1');
  await first.save([position]);
  const stores = [await open(true), await open(false)];
  const loading = stores.map((store) => Promise.all([store.loadCursor!(), store.load()]));
  expect(await Promise.all(loading)).toEqual([
    ['log:1', [position]],
    [undefined, []],
  ]);
});
