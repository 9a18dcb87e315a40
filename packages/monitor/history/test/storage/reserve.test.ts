import { existsSync, promises } from 'node:fs';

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
    replaceBuiltins(promises, { statfs: () => Promise.resolve({ bavail: freeBytes, bsize: 1 }) });

    await balanceReserve(data.path);
    expect(hasReserve()).toBe(true);

    freeBytes = 0;
    expect(await history[method]([] as never)).toBe(false);
    freeBytes = 1e9;
    expect(await history[method]([] as never)).toBe(true);
  },
);
