import { mkdirSync, writeFileSync } from 'node:fs';

import type { Session } from '@aepkit/api';
import { type TempDir, tempDir } from '@aepkit/testkit';
import { stubHome } from '@aepkit/testkit/system';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';

import { selectProject } from '../src/project.js';

let home: TempDir;

beforeEach(async () => {
  home = await tempDir();
  stubHome(home.path);
});

afterEach(async () => {
  vi.unstubAllEnvs();
  await home.remove();
});

/** Returns those of `folders` whose sessions an agent in `start` may read. */
function readableFrom(start: string, folders: readonly string[]): string[] {
  const { includes } = selectProject(home.file(start));
  return folders.filter((folder) =>
    includes({ folder: home.file(folder), sender: 'owner' } as Session),
  );
}

it('covers the whole repository around a folder, but not a neighbor with a longer name', () => {
  mkdirSync(home.file('shop/.git'), { recursive: true });
  expect(readableFrom('shop/src', ['shop', 'shop/docs', 'shop2', '.'])).toEqual([
    'shop',
    'shop/docs',
  ]);
});

it('covers only the folder itself and what is below it if there is no repository', () => {
  expect(readableFrom('notes/a', ['notes', 'notes/a', 'notes/a/b'])).toEqual([
    'notes/a',
    'notes/a/b',
  ]);
});

it("doesn't widen to all projects in the home folder, even if that is a repository", () => {
  mkdirSync(home.file('.git'));
  expect(readableFrom('.', ['.', 'shop'])).toEqual(['.']);
  expect(readableFrom('shop', ['.', 'shop', 'bank'])).toEqual(['shop']);
});

it("doesn't follow a .git file into another project", () => {
  mkdirSync(home.file('bank/.git'), { recursive: true });
  mkdirSync(home.file('shop'));
  writeFileSync(home.file('shop/.git'), `gitdir: ${home.file('bank/.git')}\n`);
  expect(readableFrom('shop', ['shop', 'bank'])).toEqual(['shop']);
});
