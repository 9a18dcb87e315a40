import { existsSync, promises, statSync } from 'node:fs';

import { tempDir } from '@aepkit/testkit';
import { replaceBuiltins } from '@aepkit/testkit/system';
import { expect, it } from 'vitest';

import type { History } from '../../src/index.js';
import { balanceReserve, withReserve } from '../../src/storage/reserve.js';

it.each(['delete', 'prune'] as const)(
  'frees the reserve before %s on a full disk, and restores it once there is room',
  async (method) => {
    await using data = await tempDir();
    const hasReserve = (): boolean => existsSync(data.file('history.sqlite.reserve'));
    const history = withReserve({ [method]: hasReserve } as unknown as History, data.path);
    let freeBytes = 1e9;
    replaceBuiltins(promises, {
      statfs: () => Promise.resolve({ bavail: freeBytes, bsize: 1, blocks: 1e9 }),
    });

    await balanceReserve(data.path);
    expect(hasReserve()).toBe(true);

    freeBytes = 0;
    expect(await history[method]([] as never)).toBe(false);
    freeBytes = 1e9;
    expect(await history[method]([] as never)).toBe(true);
  },
);

it('keeps a little room for the next start if the reserve is used up, and otherwise all of it', async () => {
  await using data = await tempDir();
  const history = withReserve({ close: () => Promise.resolve() } as History, data.path);
  const size = (): number => statSync(data.file('history.sqlite.reserve')).size;
  await history.close();
  expect(size()).toBe(128 * 1024);

  replaceBuiltins(promises, {
    statfs: () => Promise.resolve({ bavail: 1e9, bsize: 1, blocks: 1e9 }),
  });
  await balanceReserve(data.path);
  await history.close();
  expect(size()).toBe(4 * 1024 ** 2);
});
