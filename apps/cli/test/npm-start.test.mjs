import { mkdirSync, rmSync, statSync, symlinkSync, utimesSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';

import { tempDir } from '@aepkit/testkit';
import { describe, expect, it, onTestFinished, vi } from 'vitest';

import { withProgress } from '../scripts/progress.mjs';
import {
  buildStep,
  installStep,
  isInstalledByPnpm,
  runAndStamp,
  runUnlessCurrent,
} from '../scripts/stamp.mjs';

const HUB = 'packages/group/hub';
const SOURCES = ['package.json', 'pnpm-lock.yaml', `${HUB}/package.json`, `${HUB}/src/index.ts`];
const OUTPUTS = {
  install: ['node_modules/.pnpm/lock.yaml', `${HUB}/node_modules/@scope/name/index.js`],
  build: [`${HUB}/dist/index.js`],
};

/** Returns a small clone. Its `start()` resolves to the steps that had to run. */
async function createClone() {
  const dir = await tempDir();
  onTestFinished(dir.remove);
  const write = (path, text = 'changed') => {
    mkdirSync(dirname(dir.file(path)), { recursive: true });
    writeFileSync(dir.file(path), text);
  };
  for (const path of SOURCES) write(path, 'initial');

  async function start(duringBuild) {
    const ran = [];
    const work = (step) => {
      ran.push(step);
      for (const path of OUTPUTS[step]) write(path, 'initial');
      if (step === 'build') duringBuild?.();
    };
    await runUnlessCurrent(installStep(dir.path), () => work('install'));
    await runUnlessCurrent(buildStep(dir.path), () => work('build'));
    return ran;
  }
  return { root: dir.path, file: dir.file, write, start };
}

describe('the stamps of npm start', () => {
  it.each([
    ['pnpm-lock.yaml', ['install', 'build']],
    ['pnpm-workspace.yaml', ['install', 'build']],
    [`${HUB}/package.json`, ['install', 'build']],
    ['packages/new/package.json', ['install', 'build']],
    ['node_modules/.pnpm/lock.yaml', ['install']],
    ['tsconfig.base.json', ['build']],
    [`${HUB}/src/index.ts`, ['build']],
    [`${HUB}/src/test/new.ts`, ['build']],
    [`${HUB}/scripts/bundle.mjs`, ['build']],
    [`${HUB}/README.md`, ['build']],
    [`${HUB}/dist/index.js`, ['build']],
    [`${HUB}/test/hub.test.ts`, []],
    [`${HUB}/.turbo/turbo-build.log`, []],
    [`${HUB}/node_modules/.cache/compiled`, []],
    [`${HUB}/bench/peers/node_modules/peer/index.js`, []],
    ['data/history.db', []],
  ])('after a change to %s, npm start repeats %j once', async (path, steps) => {
    const clone = await createClone();
    expect(await clone.start()).toEqual(['install', 'build']);
    clone.write(path);
    expect(await clone.start()).toEqual(steps);
    expect(await clone.start()).toEqual([]);
  });

  it.each([
    ['node_modules', ['install', 'build']],
    [`${HUB}/node_modules/@scope/name`, ['install']],
    [`${HUB}/src/index.ts`, ['build']],
    [`${HUB}/dist`, ['build']],
  ])('after %s is deleted, npm start repeats %j', async (path, steps) => {
    const clone = await createClone();
    await clone.start();
    rmSync(clone.file(path), { recursive: true });
    expect(await clone.start()).toEqual(steps);
  });

  it('npm start copes with a symlink to a folder', async () => {
    const clone = await createClone();
    symlinkSync(clone.file(`${HUB}/src`), clone.file(`${HUB}/link`), 'junction');
    expect(await clone.start()).toEqual(['install', 'build']);
  });

  it('npm start goes by the contents of a file, not by its size or timestamp', async () => {
    const clone = await createClone();
    const source = `${HUB}/src/index.ts`;
    await clone.start();
    utimesSync(clone.file(source), 0, 0);
    expect(await clone.start()).toEqual([]);

    clone.write(source, 'x'.repeat(statSync(clone.file(source)).size));
    utimesSync(clone.file(source), 0, 0);
    expect(await clone.start()).toEqual(['build']);
  });

  it('npm start builds again if a source was saved during the build', async () => {
    const clone = await createClone();
    await clone.start(() => clone.write(`${HUB}/src/index.ts`));
    expect(await clone.start()).toEqual(['build']);
  });

  it('a full build replaces a current quick build, and npm start keeps it', async () => {
    const clone = await createClone();
    await clone.start();
    const build = vi.fn(() => clone.write(`${HUB}/dist/index.d.ts`));
    await runAndStamp(buildStep(clone.root), build);
    expect(build).toHaveBeenCalledOnce();
    expect(await clone.start()).toEqual([]);
  });

  it('a script leaves the install to pnpm only if pnpm runs it and has installed the lockfile', async () => {
    const clone = await createClone();
    const isInstalled = (runner) => isInstalledByPnpm(clone.root, { npm_execpath: runner });
    expect(isInstalled('/bin/pnpm')).toBe(false);
    await clone.start();
    expect(isInstalled('/bin/pnpm')).toBe(true);
    expect(isInstalled('/pnpm/npm-cli.js')).toBe(false);
    clone.write('pnpm-lock.yaml');
    expect(isInstalled('/bin/pnpm')).toBe(false);
  });

  it('npm start never trusts the output of a failed build', async () => {
    const clone = await createClone();
    await clone.start();
    clone.write(`${HUB}/dist/index.js`);
    await expect(clone.start(() => expect.fail('syntax error'))).rejects.toThrow('syntax error');
    expect(await clone.start()).toEqual(['build']);
  });
});

describe('the progress of npm start', () => {
  async function report(isTTY, work) {
    vi.useFakeTimers();
    onTestFinished(() => vi.useRealTimers());
    vi.stubEnv('TERM', 'xterm');
    const written = [];
    const stream = { isTTY, write: (text) => written.push(text) };
    const error = await withProgress(stream, 'Building', work).catch(({ message }) => message);
    expect(vi.getTimerCount()).toBe(0);
    return { output: written.join(''), error };
  }

  it('a pipe gets plain lines', async () => {
    const { output } = await report(false, () => vi.advanceTimersByTime(3000));
    expect(output).toBe('Building...\nBuilding: done (3 s)\n');
  });

  it('a terminal gets one line that counts the seconds', async () => {
    const { output } = await report(true, () => vi.advanceTimersByTime(3000));
    expect(output).toMatch(/^[^\n]*Building \(2 s\)[^\n]*✓ Building \(3 s\)\n$/);
  });

  it('a failed step is marked, and its error is passed on', async () => {
    expect(await report(false, () => Promise.reject(new Error('no network')))).toEqual({
      output: 'Building...\nBuilding: failed (0 s)\n',
      error: 'no network',
    });
  });
});
