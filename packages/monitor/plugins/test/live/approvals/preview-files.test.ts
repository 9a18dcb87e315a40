import { realpathSync } from 'node:fs';
import { mkdir, symlink, writeFile } from 'node:fs/promises';
import { join, sep } from 'node:path';

import type { BlockType } from '@aepkit/model/preview';
import { toLines } from '@aepkit/model/preview/lines';
import { tempDir } from '@aepkit/testkit';
import { expect, it } from 'vitest';

import { withFileInfo } from '../../../src/live/approvals/preview-files.js';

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

it('shows the lines that a write removes, but reveals no file outside the project', async () => {
  await using dir = await tempDir();
  await mkdir(dir.file('shop'));
  await symlink(dir.path, dir.file('shop/up'), 'junction');
  const show = async (file: string) => {
    const name = dir.file(file);
    await writeFile(name, 'kept\nlost\n');
    const preview = { blocks: [{ type: 'write' as const, name, text: 'kept\n' }] };
    const { blocks } = await withFileInfo(preview, dir.file('shop'));
    return blocks.flatMap(toLines).map(({ type, text }) => `${type} ${text}`);
  };
  expect(await show('shop/a')).toEqual(['same kept', 'removed lost']);
  expect(await show('shop/up/key')).toEqual(['added kept']);
});

it.for([
  ['an edit gets its lines from the file', 'edit', 'a\nab\n', 'a\nac\n'],
  ['an edit of missing text gets none', 'edit', 'a\n', undefined],
  ['a huge file is not read', 'edit', 'b'.padEnd(3_000_000), undefined],
  ['other blocks are left alone', 'command', 'b\n', undefined],
] as const)('%s', async ([, type, content, after]) => {
  await using dir = await tempDir();
  await writeFile(dir.file('a'), content);
  const block = { type, name: dir.file('a'), before: 'b', text: 'c' };
  const { blocks } = await withFileInfo({ blocks: [block] }, dir.path);
  expect(blocks.map((each) => each.excerpts?.[0]?.after)).toEqual([after]);
});

it("doesn't reveal whether a file outside the project contains some text", async () => {
  await using dir = await tempDir();
  await mkdir(dir.file('shop'));
  await writeFile(dir.file('key'), 'secret');
  const blocks = [{ type: 'edit' as const, name: dir.file('key'), before: 'sec', text: '' }];
  expect(await withFileInfo({ blocks }, dir.file('shop'))).toEqual({ blocks });
});

it("says nothing about a path that wasn't located", async () => {
  await using dir = await tempDir();
  const blocks = [{ type: 'write' as const, name: dir.file('a'), text: '' }];
  const preview = { blocks, obstacle: 'not-located' as const };
  expect(await withFileInfo(preview, dir.path)).toEqual(preview);
});
