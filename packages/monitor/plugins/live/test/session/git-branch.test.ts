import { mkdir, writeFile } from 'node:fs/promises';
import { dirname } from 'node:path';

import { tempDir } from '@aepkit/testkit';
import { expect, it } from 'vitest';

import { LiveBranch } from '../../src/session/live-branch.js';

async function findBranch(files: Readonly<Record<string, string>>, folder: string) {
  await using dir = await tempDir();
  for (const [name, text] of Object.entries(files)) {
    await mkdir(dirname(dir.file(name)), { recursive: true });
    await writeFile(dir.file(name), text);
  }
  return await new LiveBranch().findChange(dir.file(folder));
}

it('the branch is found from a folder deep in the repository', async () => {
  const files = { 'shop/.git/HEAD': 'ref: refs/heads/fix/rounding\n' };
  expect(await findBranch(files, 'shop/src/cart')).toBe('fix/rounding');
});

it('a worktree has a branch of its own', async () => {
  const files = {
    'shop/.git/HEAD': 'ref: refs/heads/main\n',
    'shop/.git/worktrees/try/HEAD': 'ref: refs/heads/try\n',
    'shop/try/.git': 'gitdir: ../.git/worktrees/try\n',
  };
  expect(await findBranch(files, 'shop/try')).toBe('try');
});

it('a detached head gives the beginning of its hash', async () => {
  expect(await findBranch({ '.git/HEAD': `${'1a2b'.repeat(10)}\n` }, '.')).toBe('1a2b1a2');
});

it.each([
  '',
  'PASSWORD=hunter2',
  'ref: refs/heads/.invalid',
  `ref: refs/heads/${'a'.repeat(5000)}`,
])('a head of another form gives no branch (%#)', async (text) => {
  expect(await findBranch({ '.git/HEAD': text }, '.')).toBeUndefined();
});
