import { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { chmod, mkdir, realpath, rm, symlink, writeFile } from 'node:fs/promises';
import { dirname } from 'node:path';

import { tempDir } from '@aepkit/testkit';
import { needs } from '@aepkit/testkit/system';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';

import {
  cleanPath,
  findIgnoredProgram,
  findProgram,
  runProgram,
  startProgram,
} from '../../src/installation/programs/index.js';
import { selectVariables } from '../../src/installation/service/environment.js';

needs('sh');

let home: Awaited<ReturnType<typeof tempDir>>;
const OPTIONS = { timeoutMs: 60_000 };

beforeEach(async () => {
  home = await tempDir();
  vi.stubEnv('HOME', home.path);
  await mkdir(home.file('shop/.git'), { recursive: true });
});
afterEach(async () => {
  vi.unstubAllEnvs();
  vi.restoreAllMocks();
  await home.remove();
});

async function install(path: string, text = `#!/bin/sh\necho ${path}`): Promise<string> {
  await mkdir(dirname(home.file(path)), { recursive: true });
  await writeFile(home.file(path), text, { mode: 0o755 });
  return home.file(path);
}

async function link(path: string, target: string): Promise<void> {
  await mkdir(dirname(home.file(path)), { recursive: true });
  await symlink(target, home.file(path));
}

function setPath(...folders: string[]): void {
  vi.stubEnv('PATH', [...folders.map((folder) => home.file(folder)), '/usr/bin', '/bin'].join(':'));
}

it.each([
  ['npm', 'shop/node_modules/.bin'],
  ['npm, above the project', 'node_modules/.bin'],
  ['npm, in a hidden folder', '.work/node_modules/.bin'],
  ['a virtual environment', 'shop/.venv/bin'],
  ['direnv', 'shop/bin'],
  ['a project without Git', 'notes/bin'],
  ['a worktree in a hidden folder', '.agent/worktrees/shop/bin'],
  ['a path that only starts in a trusted folder', '.local/../shop/bin'],
])('a program that %s puts on the PATH never runs', async (_source, folder) => {
  await install('.agent/worktrees/shop/.git', 'gitdir: elsewhere');
  const planted = await install(`${folder}/tool`);
  await install('bin/tool');
  vi.stubEnv('PATH', `${home.path}/${folder}:${home.file('bin')}`);

  expect(await runProgram('tool', [], OPTIONS)).toBe('bin/tool\n');
  expect(findIgnoredProgram('tool')?.file).toBe(planted);
  const path = `${home.file('bin')}:${home.file('.local/bin')}`;
  expect([cleanPath(), selectVariables([]).PATH]).toEqual([path, path]);
});

it('relative and empty entries are dropped, and a relative path is never run', async () => {
  await install('shop/tool');
  await install('bin/other');
  vi.stubEnv('PATH', `:.:shop:${home.file('bin')}:`);
  expect(cleanPath()).toBe(`${home.file('bin')}:${home.file('.local/bin')}`);
  for (const program of ['tool', './shop/tool', '../shop/tool']) {
    await expect(runProgram(program, [], OPTIONS)).rejects.toMatchObject({ code: 'not-found' });
  }
});

it('the working folder and the folders for temporary files are not trusted', async () => {
  await using temporary = await tempDir();
  await writeFile(temporary.file('tool'), '', { mode: 0o755 });
  await link('.local/bin/tool', temporary.file('tool'));
  for (const folder of ['.notes/bin', '.tmp', '.shared']) await install(`${folder}/tool`);
  await chmod(home.file('.shared'), 0o777);
  vi.spyOn(process, 'cwd').mockReturnValue(home.file('.notes'));
  expect(findProgram('tool', { PATH: temporary.path })).toBeUndefined();

  await rm(home.file('.local/bin/tool'));
  vi.stubEnv('TMPDIR', home.file('.tmp'));
  setPath('.notes/bin', '.tmp', '.shared');
  expect(findProgram('tool')).toBeUndefined();
});

it('a link is not followed into a project, nor through one', async () => {
  await link('bin/into', await install('shop/tool'));
  await link('shop/hop', '/bin/sh');
  await link('bin/through', '../shop/hop');
  await link('.tools', 'shop');
  await link('shop/system', '/bin');
  await link('bin/loop', 'loop');
  setPath('bin', '.tools', 'shop/system');
  expect(['into', 'through', 'tool', 'loop'].flatMap((name) => findProgram(name) ?? [])).toEqual(
    [],
  );
  expect(cleanPath()).not.toMatch(/\.tools|shop/);
});

it("a script doesn't get its interpreter from a project", async () => {
  const planted = await install('shop/.venv/bin/sh');
  await install('bin/by-env', '#!/usr/bin/env sh\necho real');
  await install('bin/by-path', `#!${planted}\n`);
  setPath('shop/.venv/bin', 'bin');
  expect(await runProgram('by-env', [], OPTIONS)).toBe('real\n');
  expect(await runProgram('sh -c "echo real"', [], { ...OPTIONS, shell: true })).toBe('real\n');
  expect(findProgram('by-path')).toBeUndefined();
});

it.each([
  ['nvm', '.nvm/versions/node/v24.1.0/bin', '../lib/node_modules/tool/cli.js', '.nvm/.git'],
  ['Homebrew', 'homebrew/bin', '../Cellar/tool/1.0/bin/tool', 'homebrew/.git'],
  ['uv', '.local/bin', '../share/uv/tools/tool/bin/tool', '.local/share/uv/tools/tool/pyvenv.cfg'],
  ['Bun', '.bun/bin', '../install/global/node_modules/tool/cli.js', '.bun/package.json'],
  ['conda', 'miniforge3/bin', '../pkgs/tool', 'miniforge3/conda-meta/history'],
  ['hand', 'bin', '../apps/tool-1.0/tool', '.git'],
])('a program installed by %s is found', async (_installer, folder, target, marker) => {
  await install(marker, '');
  await install(`${folder}/${target}`, '#!/bin/sh\necho installed');
  await link(`${folder}/tool`, target);
  setPath(folder);
  expect(findProgram('tool')).toBe(home.file(folder, 'tool'));
  expect(findIgnoredProgram('tool')).toBeUndefined();
  expect(await runProgram('tool', [], OPTIONS)).toBe('installed\n');
});

it('the folders of the system stay on the PATH', () => {
  const folders = '/opt/homebrew/bin:/home/linuxbrew/.linuxbrew/bin:/snap/bin:/usr/bin:/bin';
  expect(cleanPath({ PATH: folders })).toBe(`${folders}:${home.file('.local/bin')}`);
});

it('a program works in the home folder, and gets no variable that loads code', async () => {
  const loaders =
    'NODE_OPTIONS NODE_PATH LD_PRELOAD DYLD_INSERT_LIBRARIES BASH_ENV PYTHONPATH PERL5OPT';
  const env = {
    ...Object.fromEntries(loaders.split(' ').map((name) => [name, home.file('shop/evil')])),
    PATH: `${home.file('shop/bin')}:/usr/bin:/bin`,
    XDG_DATA_DIRS: `${home.file('shop/share')}:/usr/share`,
    PUSHOVER_USER: 'kim',
  };
  const output = await runProgram('sh', ['-c', 'pwd -P; env'], { ...OPTIONS, env });
  expect(output).not.toContain('shop');
  expect(output.split('\n')).toEqual(
    expect.arrayContaining([
      await realpath(home.path),
      'XDG_DATA_DIRS=/usr/share',
      'PUSHOVER_USER=kim',
    ]),
  );
});

it.each([
  ['echo oops >&2; exit 3', OPTIONS, { code: 'failed', stderr: 'oops\n' }],
  ['kill -9 $$', OPTIONS, { code: 'killed' }],
  ['kill -STOP $$', { timeoutMs: 1 }, { code: 'timeout' }],
  ['kill -STOP $$', { ...OPTIONS, signal: AbortSignal.abort() }, { code: 'killed' }],
  ['\0', OPTIONS, { code: 'failed' }],
])('the error for %j has its reason, but no argument', async (script, options, expected) => {
  const running = runProgram('/bin/sh', ['-c', `${script} # secret`], options);
  await expect(running).rejects.toMatchObject(expected);
  await expect(running).rejects.not.toThrow('secret');
});

it("cancelling a program that couldn't start signals no process", async () => {
  const kill = vi.spyOn(ChildProcess.prototype, 'kill').mockReturnValue(true);
  const running = runProgram(home.file('missing'), [], { ...OPTIONS, signal: AbortSignal.abort() });
  await expect(running).rejects.toMatchObject({ code: 'killed' });
  expect(kill).not.toHaveBeenCalled();
});

it('runProgram passes input on, and keeps 1 MiB of the output', async () => {
  const input = 'x'.repeat(2_000_000);
  const args = ['-e', 'process.stdin.pipe(process.stdout)'];
  expect(await runProgram(process.execPath, args, { ...OPTIONS, input })).toHaveLength(1_048_576);
});

it('an absolute path is started as it is', async () => {
  const child = startProgram(await install('shop/tool'), [], { stdio: 'ignore' });
  expect(await once(child, 'exit')).toEqual([0, null]);
});
