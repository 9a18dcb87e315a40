import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { chmod, mkdir, realpath, rm, symlink, truncate, writeFile } from 'node:fs/promises';
import { dirname, join, relative } from 'node:path';

import { tempDir } from '@aepkit/testkit';
import { createNamedPipe, needs, skipUnless, stubHome } from '@aepkit/testkit/system';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';

import {
  findProject,
  listWorktrees,
  readBranch,
  readRemotes,
} from '../../../src/installation/repository/index.js';

let home: string;

beforeEach(async () => {
  const dir = await tempDir();
  home = await realpath(dir.path);
  stubHome(home);
  return dir.remove;
});
afterEach(() => void vi.unstubAllEnvs());

const at = (path: string): string => join(home, path);

async function write(files: Readonly<Record<string, string | Buffer>>): Promise<void> {
  for (const [name, content] of Object.entries(files)) {
    await mkdir(dirname(at(name)), { recursive: true });
    await writeFile(at(name), content);
  }
}

/** Returns `project, worktree, branch`. */
async function look(folder: string): Promise<string> {
  const { project, worktree, gitDir } = await findProject(at(folder));
  const paths = [project, worktree].map((path) => relative(home, path).replaceAll('\\', '/'));
  return [...paths, (gitDir && (await readBranch(gitDir))) ?? '-'].join(', ');
}

describe('repositories that Git has made', () => {
  skipUnless(spawnSync('git', ['--version']).status === 0, 'install git');

  function git(folder: string, line: string): string {
    const settings = ['user.name=a', 'user.email=a@example.com', 'protocol.file.allow=always'];
    const words = [...settings.flatMap((each) => ['-c', each]), ...line.split(' ')];
    const env = { PATH: process.env.PATH, HOME: home };
    return execFileSync('git', words, { cwd: at(folder), env, stdio: 'pipe' }).toString();
  }

  beforeEach(async () => {
    await write({ 'shop/src/cart.js': '' });
    for (const line of ['init -b main', 'add .', 'commit -m Start']) git('shop', line);
  });

  it('subfolders and worktrees belong to their repository', async () => {
    git('shop', 'worktree add -b fix/tax ../tax');
    git('shop', 'worktree add --detach .claude/worktrees/otter');
    const hash = git('shop', 'rev-parse --short=7 HEAD').trim();

    expect(await look('shop/src')).toBe('shop, shop, main');
    expect(await look('tax/src')).toBe('shop, tax, fix/tax');
    expect(await look('shop/.claude/worktrees/otter')).toBe(
      `shop, shop/.claude/worktrees/otter, ${hash}`,
    );
  });

  it('a deleted worktree is listed until Git prunes it', async () => {
    git('shop', 'worktree add ../tax');
    await rm(at('tax'), { recursive: true });
    expect(await findProject(at('tax'))).toMatchObject({ project: at('tax'), exists: false });
    expect(await listWorktrees(at('shop'))).toEqual([at('tax')]);
    git('shop', 'worktree prune');
    expect(await listWorktrees(at('shop'))).toEqual([]);
  });

  it('the worktrees of a bare repository are one project', async () => {
    git('.', 'clone --bare shop plain.git');
    git('plain.git', 'worktree add ../one main');
    git('.', 'clone --bare shop hidden/.bare');
    await write({ 'hidden/.git': 'gitdir: ./.bare\n' });
    git('hidden', 'worktree add two');

    expect(await look('one')).toBe('plain.git, one, main');
    expect(await look('hidden/two')).toBe('hidden, hidden/two, two');
    expect(await listWorktrees(at('plain.git'))).toEqual([at('one')]);
    expect(await readRemotes(at('plain.git'))).toEqual([expect.stringMatching(/shop$/)]);
  });

  it('a submodule is a project of its own, with its own worktrees', async () => {
    git('.', 'init -b trunk app');
    git('app', 'submodule add ../shop lib');
    git('app/lib', 'worktree add ../../lib-fix');
    expect(await look('app/lib/src')).toBe('app/lib, app/lib, main');
    expect(await look('lib-fix')).toBe('app/lib, lib-fix, lib-fix');
  });

  it('no program that a repository configures is run', async () => {
    needs('sh');
    git('shop', 'worktree add ../tax');
    await write({ trap: `#!/bin/sh\ntouch ${at('ran')}\n`, 'shop/.gitattributes': '* filter=x' });
    await chmod(at('trap'), 0o755);
    for (const key of ['core.fsmonitor', 'core.pager', 'filter.x.clean', 'diff.external']) {
      git('shop', `config ${key} ${at('trap')}`);
    }

    await Promise.all([look('tax'), listWorktrees(at('shop')), readRemotes(at('shop'))]);
    expect(existsSync(at('ran'))).toBe(false);
    git('shop', 'status');
    expect(existsSync(at('ran'))).toBe(true);
  });
});

describe('repositories written by hand', () => {
  beforeEach(() =>
    write({
      'secret/.git/HEAD': 'ref: refs/heads/main\n',
      'secret/.git/worktrees/real/HEAD': 'ref: refs/heads/real\r\n',
      'secret/.git/worktrees/real/gitdir': '../../../../real/.git\r\n',
      'secret/.git/worktrees/gone/gitdir': `${at('gone/.git')}\n`,
      'real/.git': 'gitdir: ../secret/.git/worktrees/real\r\n',
      'mine/readme': '',
    }),
  );

  it('a worktree can name its repository by a relative path', async () => {
    expect(await look('real')).toBe('secret, real, real');
  });

  it('a folder outside of Git is its own project, also behind a link', async () => {
    needs('symbolic links');
    await symlink(at('mine'), at('link'));
    await symlink(at('real'), at('other-link'));
    expect(await look('link')).toBe('mine, mine, -');
    expect(await look('other-link/missing')).toBe('secret, real, real');
  });

  it('a repository of dotfiles, or one in a shared folder, has no subfolders', async () => {
    needs('sh');
    await write({ '.git/HEAD': '', 'shared/.git/HEAD': '', 'shared/a/file': '' });
    await chmod(at('shared'), 0o1777);
    expect(await look('mine')).toBe('mine, mine, -');
    expect(await look('shared/a')).toBe('shared/a, shared/a, -');
  });

  const ownEntry = {
    'mine/.git': 'gitdir: fake/worktrees/x',
    'mine/fake/worktrees/x/gitdir': '../../../.git',
  };

  it.each<[string, Record<string, string>, Record<string, string>?]>([
    ['the repository', { 'mine/.git': 'gitdir: ../secret/.git' }],
    ['the entry of a real worktree', { 'mine/.git': 'gitdir: ../secret/.git/worktrees/real' }],
    ['an entry that does not exist', { 'mine/.git': 'gitdir: ../secret/.git/worktrees/x' }],
    ['commondir', { 'mine/.git/commondir': '../../secret/.git', 'mine/.git/gitdir': '.' }],
    [
      'commondir of its own entry',
      { ...ownEntry, 'mine/fake/worktrees/x/commondir': '../../../../secret/.git' },
    ],
    ['core.worktree', { ...ownEntry, 'mine/fake/config': '[core]\nworktree = ../../secret' }],
    ['a link to the repository', {}, { 'mine/.git': 'secret/.git' }],
    ["a link to a worktree's file", {}, { 'mine/.git': 'real/.git' }],
    [
      'a link to the entries',
      { 'mine/.git': 'gitdir: worktrees/real' },
      { 'mine/worktrees': 'secret/.git/worktrees' },
    ],
    [
      'a link in place of a deleted worktree',
      { 'mine/.git': 'gitdir: ../secret/.git/worktrees/gone' },
      { gone: 'mine' },
    ],
    ['a link to itself', {}, { 'mine/.git': 'mine/.git' }],
    ['a path with a null byte', { 'mine/.git': 'gitdir: ../secret\0' }],
  ])('a folder does not join another project through %s', async (_name, files, links = {}) => {
    needs('symbolic links');
    await write(files);
    for (const [link, target] of Object.entries(links)) await symlink(at(target), at(link));
    expect(await look('mine')).toMatch(/^mine(?:\/fake)?, mine, /);
  });

  it('a folder does not become a worktree of a shared folder', async () => {
    needs('sh');
    await write({
      'mine/.git': 'gitdir: ../tmp/.git/worktrees/x',
      'tmp/.git/worktrees/x/gitdir': at('mine/.git'),
    });
    await chmod(at('tmp'), 0o1777);
    expect(await look('mine')).toBe('mine, mine, -');
  });

  const traps: Record<string, (path: string) => unknown> = {
    'a named pipe': createNamedPipe,
    'an endless device': (path) => symlink('/dev/zero', path),
    'a file of 8 GiB': (path) => writeFile(path, '').then(() => truncate(path, 2 ** 33)),
  };

  describe.each(Object.entries(traps))('%s', (_name, create) => {
    it.each([
      ['real/.git', 'real, real, -'],
      ['secret/.git/worktrees/real/gitdir', 'real, real, real'],
      ['secret/.git/worktrees/real/HEAD', 'secret, real, -'],
      ['secret/.git/worktrees', 'real, real, -'],
      ['secret/.git/config', 'secret, real, real'],
    ])('in place of %s costs only that detail', async (path, expected) => {
      needs('sh');
      await rm(at(path), { recursive: true, force: true });
      await create(at(path));
      expect(await look('real')).toBe(expected);
      expect((await listWorktrees(at('secret'))).length).toBeLessThan(3);
      expect(await readRemotes(at('secret'))).toEqual([]);
    });
  });

  it.each([
    '',
    'PASSWORD=hunter2',
    'ref: refs/heads/\u001b[2J',
    `ref: refs/heads/${'a'.repeat(5000)}`,
  ])('a HEAD of another form gives no branch (%#)', async (text) => {
    await write({ 'mine/.git/HEAD': text });
    expect(await look('mine')).toBe('mine, mine, -');
  });
});

describe('reftables', () => {
  // Written by Git 2.56, with AUTO_MERGE and CHERRY_PICK_HEAD before HEAD.
  const ON_BRANCH =
    'UkVGVAEAEAAAAAAAAAAAAQAAAAAAAAAFcgAAuABRQVVUT19NRVJHRQI50LOWLP6LypmZMjPcZbbMZxDJRgCAAUNIRVJSWV9QSUNLX0hFQUQDOdCzliz+i8qZmTIz3GW2zGcQyUYAI0hFQUQEF3JlZnMvaGVhZHMvZml4L3JvdW5kaW5nAHlyZWZzL2hlYWRzL21haW4BOdCzliz+i8qZmTIz3GW2zGcQyUYAABwAAD0AAGUAAIQABFJFRlQBABAAAAAAAAAAAAEAAAAAAAAABQAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAACgA7mM';
  const WITHOUT_HEAD =
    'UkVGVAEAEAAAAAAAAAAABgAAAAAAAAAGcgAASQCAAXJlZnMvaGVhZHMvb3RoZXIAOdCzliz+i8qZmTIz3GW2zGcQyUYAABwAAVJFRlQBABAAAAAAAAAAAAYAAAAAAAAABgAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAABZIM/V';
  const DETACHED_SHA_256 =
    'UkVGVAIAEAAAAAAAAAAAAQAAAAAAAAAHczI1NnIAARAAUUFVVE9fTUVSR0UCgl66ok9nMleHWhKdmPEd4tY70NBwRb1mYnnTz7KoqNkAgAFDSEVSUllfUElDS19IRUFEA4JeuqJPZzJXh1oSnZjxHeLWO9DQcEW9ZmJ508+yqKjZACFIRUFEBoJeuqJPZzJXh1oSnZjxHeLWO9DQcEW9ZmJ508+yqKjZAHlyZWZzL2hlYWRzL21haW4Bgl66ok9nMleHWhKdmPEd4tY70NBwRb1mYnnTz7KoqNkLKW90aGVyBYJeuqJPZzJXh1oSnZjxHeLWO9DQcEW9ZmJ508+yqKjZAAAgAABNAACBAACoAARSRUZUAgAQAAAAAAAAAAABAAAAAAAAAAdzMjU2AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAD3OQyc=';

  async function readTables(...tables: string[]): Promise<string | undefined> {
    const files = tables.map((table, i) => [`${i}.ref`, Buffer.from(table, 'base64')] as const);
    await write({
      HEAD: 'ref: refs/heads/.invalid\n',
      'reftable/tables.list': files.map(([name]) => `${name}\n`).join(''),
      ...Object.fromEntries(files.map(([name, table]) => [`reftable/${name}`, table])),
    });
    return await readBranch(home);
  }

  it('the newest table that has HEAD names the branch', async () => {
    expect(await readTables(DETACHED_SHA_256, ON_BRANCH, WITHOUT_HEAD)).toBe('fix/rounding');
    expect(await readTables(ON_BRANCH, DETACHED_SHA_256)).toBe('825ebaa');
  });

  it('a table that is cut gives no wrong branch', async () => {
    for (let length = 0; length < ON_BRANCH.length; length += 8) {
      expect([undefined, 'fix/rounding']).toContain(await readTables(ON_BRANCH.slice(0, length)));
    }
  });
});
