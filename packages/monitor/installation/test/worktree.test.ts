// Compares what we read from a repository's files with what Git says.
import { execFileSync, spawnSync } from 'node:child_process';
import {
  chmod,
  mkdir,
  readdir,
  readFile,
  realpath,
  rm,
  truncate,
  writeFile,
} from 'node:fs/promises';
import { dirname, join } from 'node:path';

import { tempDir } from '@aepkit/testkit';
import { skipUnless, stubHome } from '@aepkit/testkit/system';
import { expect, it, onTestFinished, vi } from 'vitest';

import { matchesPathspecs, readCommit, Worktree } from '../src/repository/index.js';

skipUnless(spawnSync('git', ['--version']).status === 0, 'install git');

async function createRepository(...options: string[]) {
  const home = await tempDir();
  stubHome(home.path);
  onTestFinished(() => home.remove().finally(() => vi.unstubAllEnvs()));
  const top = join(await realpath(home.path), 'shop');
  const gitDir = join(top, '.git');
  const git = (...args: string[]): string =>
    execFileSync('git', ['-c', 'user.name=Kim', '-c', 'user.email=kim@example.com', ...args], {
      cwd: top,
      encoding: 'utf8',
      stdio: 'pipe',
    });
  const write = async (text: string, ...names: string[]): Promise<void> => {
    for (const name of names) {
      await mkdir(dirname(join(top, name)), { recursive: true });
      await writeFile(join(top, name), text);
    }
  };
  const read = async (...names: string[]): Promise<Record<string, string | undefined>> => {
    const worktree = await Worktree.open(top, gitDir);
    const found = await Promise.all(names.map((name) => worktree.readStatus(join(top, name))));
    return Object.fromEntries(names.map((name, index) => [name, found[index]?.changes.join()]));
  };
  await mkdir(top);
  git('init', ...options);
  return { top, gitDir, git, write, read };
}

it.each([
  ['loose objects', [], ['status']],
  ['a pack', [], ['gc', '--aggressive']],
  ['a pack without offsets', [], ['-c', 'repack.useDeltaBaseOffset=false', 'repack', '-adf']],
  ['an index of version 4', [], ['update-index', '--index-version', '4']],
  ['SHA-256', ['--object-format=sha256'], ['gc']],
])('reads the status of files with %s', async (_name, options, command) => {
  const { top, gitDir, git, write, read } = await createRepository(...options);
  const expected = {
    'src/same': '',
    'src/touched': '',
    'src/größe': 'unstaged',
    'src/deleted': 'unstaged',
    'src/staged': 'staged',
    'src/both': 'staged,unstaged',
  };
  await write('old\n', ...Object.keys(expected));
  git('add', '-A');
  git('commit', '-m', 'First');
  const first = await readCommit(gitDir);
  // Similar trees become deltas.
  for (const round of ['a', 'b', 'c']) {
    await write(round, 'src/same');
    git('commit', '-am', round);
  }
  git(...command);
  await write('new\n', 'src/staged', 'src/both', 'new/added');
  git('add', '-A');
  await write('newer\n', 'src/größe', 'src/both', 'src/new');
  await write('old\n', 'src/touched');
  await rm(join(top, 'src/deleted'));

  const all = { ...expected, 'new/added': 'staged', 'src/new': 'untracked', '../x': undefined };
  expect(await read(...Object.keys(all))).toEqual(all);
  const worktree = await Worktree.open(top, gitDir);
  expect(await worktree.wasCommittedSince(first, 'src/same')).toBe(true);
  expect(await worktree.wasCommittedSince(first, 'src/both')).toBe(false);
});

it('before the first commit, added files are staged', async () => {
  const { git, write, read } = await createRepository();
  await write('', 'a', 'b');
  git('add', 'a');
  expect(await read('a', 'b')).toEqual({ a: 'staged', b: 'untracked' });
});

it('with a damaged pack or index, a changed file is still found', async () => {
  const { gitDir, git, write, read } = await createRepository();
  await write('old', 'a', 'b');
  git('add', '-A');
  git('commit', '-m', 'First');
  git('gc');
  await write('newer', 'a');
  const index = await readFile(join(gitDir, 'index'));
  await truncate(join(gitDir, 'index'), 40);
  expect(await read('a', 'b')).toEqual({ a: 'unstaged', b: '' });

  await writeFile(join(gitDir, 'index'), index);
  const packs = join(gitDir, 'objects', 'pack');
  const pack = join(
    packs,
    (await readdir(packs)).find((name) => name.endsWith('.pack'))!,
  );
  await chmod(pack, 0o600);
  await truncate(pack, 20);
  expect(await read('a', 'b')).toEqual({ a: 'unstaged', b: '' });
});

const NAMES =
  'a.log keep.log x/a.log x/b.ts x/y/b.ts dist/a x/dist out/a x/out/a app/[id]/p.ts c1 cx'.split(
    ' ',
  );

it('ignores the files that Git ignores', async () => {
  const { git, write, read } = await createRepository();
  await write('', ...NAMES);
  await write('# x\n*.log\n!keep.log\ndist/\n!dist/a\n/out\nx/**/b.ts\nc[0-9]\n', '.gitignore');
  await write('!a.log\n', 'x/.gitignore');
  const found = await read(...NAMES);
  const ignored = git('check-ignore', ...NAMES)
    .trim()
    .split('\n');
  expect(NAMES.filter((name) => found[name] === 'ignored')).toEqual(ignored);
});

it('a pathspec covers the files that Git lists for it', async () => {
  const { git, write } = await createRepository();
  await write('', ...NAMES);
  const cases = [
    ...['.', 'x', 'x/', './x/y', '*.ts', 'x/*', 'c?', 'c[!0-9]', 'app/[id]', 'out/a ou', ':!x'],
    ...[':(glob)x/*.ts', ':(glob)**/a', '. :^*.log', ':(exclude)dist :(exclude)x'],
  ].map((line) => ['', line]);
  for (const [prefix = '', line = ''] of [...cases, ['x', '.'], ['x', '../out'], ['x', ':/c1']]) {
    const pathspecs = line.split(' ');
    const listed = git('-C', prefix, 'ls-files', '-o', '--full-name', '--', ...pathspecs);
    const covered = NAMES.filter((name) => matchesPathspecs(name, pathspecs, prefix));
    expect(covered.sort(), line).toEqual(listed.trim().split('\n').sort());
  }
});
