import { existsSync } from 'node:fs';
import { statfs } from 'node:fs/promises';

import type { History } from '@aepkit/history';
import { tempDir } from '@aepkit/testkit';
import { expect, it, vi } from 'vitest';

import { balanceReserve, withReserve } from '../src/reserve.js';

vi.mock('node:fs/promises', { spy: true });

function setFreeBytes(bytes: number): void {
  vi.mocked(statfs).mockResolvedValue({ bavail: bytes, bsize: 1 } as never);
}

it.each(['delete', 'prune'] as const)(
  'frees the reserve before %s on a full disk, and restores it once there is room',
  async (method) => {
    await using data = await tempDir();
    const hasReserve = (): boolean => existsSync(data.file('history.sqlite.reserve'));
    const history = withReserve({ [method]: hasReserve } as unknown as History, data.path);

    setFreeBytes(1e9);
    await balanceReserve(data.path);
    expect(hasReserve()).toBe(true);

    setFreeBytes(0);
    expect(await history[method]([] as never)).toBe(false);
    setFreeBytes(1e9);
    expect(await history[method]([] as never)).toBe(true);
  },
);
