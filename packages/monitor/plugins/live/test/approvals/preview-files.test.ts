import { realpathSync } from 'node:fs';
import { mkdir } from 'node:fs/promises';
import { join, sep } from 'node:path';

import type { BlockType } from '@aepkit/preview';
import { tempDir } from '@aepkit/testkit';
import { expect, it } from 'vitest';

import { withFileInfo } from '../../src/approvals/preview-files.js';

it('a path is relative only if it plainly lies inside the worktree', async () => {
  await using dir = await tempDir();
  await mkdir(dir.file('shop/.git'), { recursive: true });
  await mkdir(dir.file('shop/src'));
  const shop = realpathSync.native(dir.file('shop'));
  const show = async (name: string, type: BlockType = 'write') =>
    (await withFileInfo({ blocks: [{ type, name, text: '' }] }, join(shop, 'src'))).blocks[0];

  expect(await show(join(shop, 'test', 'a.ts'))).toMatchObject({
    type: 'create',
    name: join('test', 'a.ts'),
  });
  const unchanged = [
    join(`${shop}-old`, 'a.ts'),
    [shop, '..', 'a.ts'].join(sep),
    [shop, '', 'etc', 'passwd'].join(sep),
    join(shop, '~', '.profile'),
  ];
  for (const name of unchanged) expect(await show(name)).toHaveProperty('name', name);
  expect(await show(join(shop, 'a'), 'argument')).toHaveProperty('name', join(shop, 'a'));
});
