import { execFileSync } from 'node:child_process';
import { existsSync, statSync } from 'node:fs';
import * as fs from 'node:fs/promises';
import { dirname, join } from 'node:path';

import { type TempDir, tempDir } from '@aepkit/testkit';
import { needs } from '@aepkit/testkit/system';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';

import { Installation, installPaths, nodePath } from '../../../src/installation/index.js';
import { installNode } from '../../../src/installation/node.js';

needs('sh');

let home: TempDir;
const { execPath } = process;

async function write(files: Readonly<Record<string, string | object>>): Promise<void> {
  for (const [name, content] of Object.entries(files)) {
    await fs.mkdir(dirname(home.file(name)), { recursive: true });
    const text = typeof content === 'string' ? content : JSON.stringify(content);
    await fs.writeFile(home.file(name), text, { mode: 0o755 });
  }
}

/** Writes a program into the cache of npx. */
function cachedProgram(version: string, output = version): Promise<Installation> {
  return writeProgram(`.npm/_npx/${output}/node_modules`, version, output);
}

/** Writes a program with a bundle and an asset. */
async function writeProgram(modules: string, version: string, output: string) {
  await write({
    [`${modules}/@aepkit/cli/package.json`]: { name: '@aepkit/cli', version },
    [`${modules}/@aepkit/cli/bin/aep.js`]: `console.log('${output}', require('../dist/main.js'), require('../dist/page/asset.js'), ...process.argv.slice(2))`,
    [`${modules}/@aepkit/cli/dist/main.js`]: 'module.exports = "main"',
    [`${modules}/@aepkit/cli/dist/page/asset.js`]: 'module.exports = "asset"',
  });
  return new Installation(home.file(modules, '@aepkit/cli/bin/aep.js'));
}

/** Writes a program where npm puts the one from a git URL. */
async function writeGitProgram(modules: string): Promise<Installation> {
  await write({
    [`${modules}/aepkit/apps/cli/package.json`]: { name: '@aepkit/cli', version: '1.0.0' },
    [`${modules}/aepkit/apps/cli/bin/aep.js`]: '',
  });
  return new Installation(home.file(modules, 'aepkit/apps/cli/bin/aep.js'));
}

const run = (file: string, ...args: string[]): string =>
  execFileSync(file, args, { encoding: 'utf8', stdio: 'pipe' }).trim();

beforeEach(async () => {
  home = await tempDir();
  vi.stubEnv('HOME', home.path);
  vi.stubEnv('PATH', '/nowhere');
  vi.stubEnv('SHELL', '/bin/zsh');
  vi.stubEnv('ZDOTDIR', undefined);
  // A script stands for the Node of a version manager, since it is quicker to copy.
  await write({ '.nvm/bin/node': `#!/bin/sh\nexec '${execPath}' "$@"` });
  process.execPath = home.file('.nvm/bin/node');
});

afterEach(async () => {
  process.execPath = execPath;
  vi.unstubAllEnvs();
  await home.remove();
});

describe('the installation', () => {
  it('the installed copy runs after the cache and the version manager are gone', async () => {
    const installation = await cachedProgram('1.0.0');
    await installation.installForHooks();
    await fs.rm(home.file('.npm'), { recursive: true });
    await fs.rm(home.file('.nvm'), { recursive: true });
    expect(run(installPaths().script, 'two words')).toBe('1.0.0 main asset two words');
    expect(nodePath()).toBe(installPaths().node);
  });

  it('every file of the installed copy is flushed, since none is copied twice', async () => {
    await using handle = await fs.open(import.meta.filename);
    using sync = vi.spyOn(Object.getPrototypeOf(handle) as fs.FileHandle, 'sync');
    const flushed = new Set<number>();
    sync.mockImplementation(async function (this: fs.FileHandle) {
      flushed.add((await this.stat()).ino);
    });
    await (await cachedProgram('1.0.0')).installCopy();
    const { folder } = installPaths();
    const files = (await fs.readdir(folder, { recursive: true })).map((name) => join(folder, name));
    expect(files).toContain(installPaths().node);
    expect(files.filter((file) => !flushed.has(statSync(file).ino))).toEqual([]);
  });

  it('the installed copy keeps koffi and its binaries', async () => {
    const modules = '.npm/_npx/1.0.0/node_modules';
    const binaries = `@koromix/koffi-${process.platform}-${process.arch}`;
    const installation = await cachedProgram('1.0.0');
    await write({
      [`${modules}/@aepkit/cli/dist/main.js`]: 'module.exports = require("koffi")',
      [`${modules}/koffi/index.js`]: `module.exports = require("${binaries}")`,
      [`${modules}/${binaries}/index.js`]: 'module.exports = "native"',
    });
    await installation.installCopy();
    await fs.rm(home.file('.npm'), { recursive: true });
    expect(run(installPaths().script)).toBe('1.0.0 native asset');
  });

  it('renew writes nothing without a copy, follows upgrades, and ignores an earlier version', async () => {
    const first = await cachedProgram('1.9.0');
    await first.renew();
    expect(existsSync(home.file('.local'))).toBe(false);

    await first.installCopy();
    await (await cachedProgram('1.10.0')).renew();
    await first.renew();
    expect(run(installPaths().script)).toBe('1.10.0 main asset');
  });

  it('a new build of the same version replaces the copy, and only the build before it stays', async () => {
    const builds = home.file('.local/lib/aepkit/builds');
    for (const output of ['a', 'bb', 'ccc']) {
      await (await cachedProgram('1.0.0', output)).installCopy();
      for (const name of await fs.readdir(builds)) await fs.utimes(`${builds}/${name}`, 0, 0);
    }
    expect(run(installPaths().script)).toBe('ccc main asset');
    expect(await fs.readdir(builds)).toHaveLength(2);
  });

  it('outside of the home folder, it copies the package of a project, and runs a global one in place', async () => {
    vi.stubEnv('HOME', home.file('home'));
    vi.stubEnv('TMPDIR', home.file('tmp'));
    const runAfterEdit = async (modules: string): Promise<string> => {
      await (await writeProgram(modules, '1.0.0', 'original')).installCopy();
      await write({ [`${modules}/@aepkit/cli/dist/main.js`]: 'module.exports = "edited"' });
      return run(installPaths().script);
    };
    expect(await runAfterEdit('srv/project/node_modules')).toBe('original main asset');
    expect(await runAfterEdit('usr/lib/node_modules')).toBe('original edited asset');
  });

  it('from a git URL, a global package runs in place, and is named after the repository', async () => {
    vi.stubEnv('HOME', home.file('home'));
    vi.stubEnv('TMPDIR', home.file('tmp'));
    const installation = await writeGitProgram('usr/lib/node_modules');
    expect(installation.packageName).toBe('aepkit');
    await installation.installCopy();
    await write({ 'usr/lib/node_modules/aepkit/apps/cli/bin/aep.js': 'console.log("upgraded")' });
    expect(run(installPaths().script)).toBe('upgraded');
  });

  it("from a git URL, npx's program doesn't recommend the package of the registry", async () => {
    const installation = await writeGitProgram('.npm/_npx/1/node_modules');
    expect(await installation.commandName()).toBe('~/.npm/_npx/1/node_modules/.bin/aep');
  });

  it('installNode links to a Node of the system, and to one that runs only in its own folder', async () => {
    await installNode({ platform: 'linux', env: {}, execPath: '/bin/sh' });
    expect(await fs.readlink(installPaths().node)).toBe('/bin/sh');

    await write({ 'conda/node': '#!/bin/sh\ntest -e "${0%/*}/libnode"', 'conda/libnode': '' });
    await installNode({ platform: 'linux', env: {}, execPath: home.file('conda/node') });
    expect(await fs.readlink(installPaths().node)).toBe(home.file('conda/node'));
  });

  it('installNode never links to a Node in a project', async () => {
    await write({ 'shop/.git/HEAD': '', 'shop/env/node': '#!/bin/sh\nexit 1' });
    const system = {
      platform: 'linux',
      env: { PATH: '' },
      execPath: home.file('shop/env/node'),
    } as const;
    await expect(installNode(system)).rejects.toThrow('is in the repository');
    await write({ '.local/bin/node': '' });
    await installNode(system);
    expect(await fs.readlink(installPaths().node)).toBe(home.file('.local/bin/node'));
  });

  it('installNode copies the Node of a version manager that is outside of the home folder', async () => {
    vi.stubEnv('HOME', home.file('home'));
    vi.stubEnv('TMPDIR', home.file('tmp'));
    await installNode({ platform: 'linux', env: {}, execPath: home.file('.nvm/bin/node') });
    await fs.rm(home.file('.nvm'), { recursive: true });
    expect(run(installPaths().node, '-p', '1 + 1')).toBe('2');
  });

  it('if npm has removed the program, its command says so, and its service ends for good', async () => {
    await (await cachedProgram('1.0.0')).installCopy();
    await fs.rm(home.file('.local/lib/aepkit/builds'), { recursive: true });
    expect(() => run(installPaths().script)).toThrow('Install it again');
    vi.stubEnv('AEPKIT_SERVICE', '1');
    expect(run(installPaths().script)).toBe('');
  });

  it('without a copy, nodePath prefers the name that Node has on the PATH, which an upgrade keeps', async () => {
    const { execPath } = process;
    await write({ '.wrong/node': '', '.right/other': '', 'node_modules/.bin/other': '' });
    const PATH = ['.wrong', 'node_modules/.bin', '.right'].map((name) => home.file(name)).join(':');
    await fs.symlink(execPath, home.file('node_modules/.bin/node'));
    expect(nodePath({ platform: 'linux', env: { PATH }, execPath })).toBe(execPath);
    await fs.symlink(execPath, home.file('.right/node'));
    expect(nodePath({ platform: 'linux', env: { PATH }, execPath })).toBe(home.file('.right/node'));
  });

  it('addCommand lets a new shell find aep, and remove gives the profile back', async () => {
    const profile = '# caf\u00e9\nEDITOR=vi\n';
    await write({ 'dotfiles/zshrc': profile });
    await fs.symlink(home.file('dotfiles/zshrc'), home.file('.zshrc'));
    const installation = await cachedProgram('1.0.0');
    expect(await installation.commandName()).toBe('npx @aepkit/cli');
    expect(await installation.commandStatus()).toMatchObject({
      state: 'missing',
      profile: { file: home.file('.zshrc') },
    });

    expect(await installation.addCommand()).toMatchObject({ state: 'added' });
    await installation.addCommand();
    expect(run('/bin/sh', '-c', '. ~/dotfiles/zshrc; aep status')).toBe('1.0.0 main asset status');
    expect(await installation.commandName()).toBe('aep');

    expect(await installation.remove()).toBe(true);
    expect(await fs.readFile(home.file('.zshrc'), 'utf8')).toBe(profile);
    expect(existsSync(home.file('.local'))).toBe(false);
  });

  it('addCommand changes no profile if its folder is on the PATH', async () => {
    vi.stubEnv('PATH', home.file('.local/bin'));
    expect(await (await cachedProgram('1.0.0')).addCommand()).toMatchObject({ state: 'ready' });
    expect(existsSync(home.file('.zshrc'))).toBe(false);
  });

  it.each(['.local/bin', 'bin'])('another program called aep in %s stays', async (folder) => {
    vi.stubEnv('PATH', home.file('bin'));
    await write({ [`${folder}/aep`]: 'mine' });
    const installation = await cachedProgram('1.0.0');
    await expect(installation.addCommand()).rejects.toMatchObject({ code: 'command-taken' });
    await installation.remove();
    expect(await fs.readFile(home.file(folder, 'aep'), 'utf8')).toBe('mine');
  });

  it('installCopy names the folder that it cannot write', async () => {
    await write({ '.local/lib': 'a file' });
    await expect((await cachedProgram('1.0.0')).installCopy()).rejects.toMatchObject({
      code: 'copy-failed',
      message: expect.stringContaining(installPaths().folder) as string,
    });
  });
});
