import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';

import type { Session } from '@aepkit/model/api';
import { type TempDir, tempDir } from '@aepkit/testkit';
import { stubHome } from '@aepkit/testkit/system';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';

import { selectProject } from '../../src/mcp/project.js';

let home: TempDir;

beforeEach(async () => {
  home = await tempDir();
  stubHome(home.path);
});

afterEach(async () => {
  vi.unstubAllEnvs();
  await home.remove();
});

const session = (folder: string, more: Partial<Session> = {}) =>
  ({
    folder: home.file(folder),
    project: home.file(folder),
    worktree: null,
    sender: 'owner',
    ...more,
  }) as Session;

/** Returns those of `folders` whose sessions an agent in `start` may read. */
async function readableFrom(start: string, folders: readonly string[]): Promise<string[]> {
  const { includes } = await selectProject(home.file(start));
  return folders.filter((folder) => includes(session(folder)));
}

function write(files: Readonly<Record<string, string>>): void {
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(home.file(name)), { recursive: true });
    writeFileSync(home.file(name), text);
  }
}

it('covers the whole repository around a folder, but not a neighbor with a longer name', async () => {
  mkdirSync(home.file('shop/.git'), { recursive: true });
  expect(await readableFrom('shop/src', ['shop', 'shop/docs', 'shop2', '.'])).toEqual([
    'shop',
    'shop/docs',
  ]);
});

it('covers only the folder itself and what is below it if there is no repository', async () => {
  expect(await readableFrom('notes/a', ['notes', 'notes/a', 'notes/a/b'])).toEqual([
    'notes/a',
    'notes/a/b',
  ]);
});

it("doesn't widen to all projects in the home folder, even if that is a repository", async () => {
  mkdirSync(home.file('.git'));
  expect(await readableFrom('.', ['.', 'shop'])).toEqual(['.']);
  expect(await readableFrom('shop', ['.', 'shop', 'bank'])).toEqual(['shop']);
});

it("doesn't follow a .git file into another project", async () => {
  mkdirSync(home.file('bank/.git'), { recursive: true });
  mkdirSync(home.file('shop'));
  writeFileSync(home.file('shop/.git'), `gitdir: ${home.file('bank/.git')}\n`);
  expect(await readableFrom('shop', ['shop', 'bank'])).toEqual(['shop']);
});

it('covers the worktrees of a repository, but a guess or a forged entry adds nothing', async () => {
  write({
    'shop/.git/worktrees/tax/gitdir': '../../../../tax/.git',
    'tax/.git': 'gitdir: ../shop/.git/worktrees/tax',
    'shop/.git/worktrees/forged/gitdir': '../../../../bank/.git',
    'bank/.git/HEAD': '',
  });
  const inferred = { project: '~/shop' };
  const recorded = { project: '~/shop', isProjectRecorded: true };
  const began = (...folders: string[]) => ({
    earlierFolders: folders.map((each) => home.file(each)),
  });
  const readable = {
    'main checkout': session('shop'),
    'imported from a worktree': session('tax/src', inferred),
    'recorded in a deleted worktree': session('gone', recorded),
    'moved to a worktree': session('tax', { ...inferred, ...began('shop') }),
    'moved to a deleted one': session('gone', {
      ...recorded,
      ...began('shop'),
      worktree: '~/gone',
    }),
  };
  const hidden = {
    'only inferred': session('gone', inferred),
    'listed by the agent': session('bank', inferred),
    'earlier use of the path': session('tax'),
    'behind a link': session('shop/link', { project: '~/bank', isProjectRecorded: true }),
    'moved in': session('shop', { project: '~/bank', ...began('bank') }),
    'moved out': session('bank', { ...recorded, ...began('shop'), worktree: '~/shop' }),
    'moved out and back': session('shop', { ...recorded, ...began('shop', 'bank') }),
    'sent without a token': session('shop', { ...recorded, sender: 'anonymous' }),
  };

  for (const start of ['shop', 'tax']) {
    const { includes, description } = await selectProject(home.file(start));
    const shown = Object.entries({ ...readable, ...hidden }).filter(([, each]) => includes(each));
    expect(shown.map(([name]) => name)).toEqual(Object.keys(readable));
    expect(description).toMatch(/^only the project ~.shop\./);
  }
});
