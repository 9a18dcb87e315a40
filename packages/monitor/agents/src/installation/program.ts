// Copies aepkit. Each build gets its own folder and `aep.mjs` points to the current one, so
// upgrades are atomic and a running monitor keeps its files.
import { hash } from 'node:crypto';
import {
  constants,
  type Dirent,
  existsSync,
  readdirSync,
  readFileSync,
  realpathSync,
  statSync,
} from 'node:fs';
import { copyFile, mkdtemp, readdir, rm, stat, utimes } from 'node:fs/promises';
import { createRequire } from 'node:module';
import { dirname, join, relative } from 'node:path';
import { Readable } from 'node:stream';
import { fileURLToPath, pathToFileURL } from 'node:url';

import { ignoreErrors } from '@aepkit/utils';
import {
  makeFolder,
  orMissing,
  renameWithRetries,
  replaceFile,
  syncFile,
  syncFolder,
} from '@aepkit/utils/files';

import { isInFolder } from '../folders/index.js';
import { findOrigin, installPaths, isSystemPackage } from './paths.js';

/** A newer folder may still be another process's draft. */
const MIN_UNUSED_MS = 600_000;
const MAX_PARALLEL_SYNCS = 16;
/** Everything that the program needs at run time. `wasm` may be missing in a clone. */
const PROGRAM_PARTS = ['package.json', 'bin', 'dist', 'wasm'];

interface ProgramFile {
  readonly source: string;
  /** Relative to the copy. */
  readonly path: string;
  readonly size: number;
  readonly mtime: Date;
}

/**
 * Points the installed `aep.mjs` at this program, unless that would be a downgrade. A global
 * package in a system folder is used in place, so that it gets upgrades.
 *
 * @param main the path of the program's `bin/aep.js`
 */
export async function installProgram(main: string): Promise<void> {
  const origin = findOrigin(main);
  const previousMain = readInstalledMain();
  if (previousMain !== undefined && (origin === 'copy' || isNewer(previousMain, main))) return;

  const isPermanent = origin === 'copy' || isSystemPackage(main);
  const nextMain = isPermanent ? main : await copyBuild(main);
  if (nextMain === previousMain) return;

  makeFolder(installPaths().folder);
  await replaceFile(installPaths().main, createEntry(nextMain));
  await removeOldBuilds([nextMain, previousMain ?? nextMain]);
}

/**
 * Returns the source of `aep.mjs`. npm can remove a global package at any time, and a service would
 * then restart forever unless it exits with 0.
 */
function createEntry(main: string): string {
  return `import { existsSync } from 'node:fs';

const main = new URL(${JSON.stringify(pathToFileURL(main).href)});
if (existsSync(main)) await import(main.href);
else {
  console.error('aepkit was removed. Install it again, as its README describes.');
  process.exitCode = process.env.AEPKIT_SERVICE === '1' ? 0 : 1;
}
`;
}

/** Returns the `bin/aep.js` that the installed `aep.mjs` runs. Undefined if either is missing. */
export function readInstalledMain(): string | undefined {
  const text = ignoreErrors(() => readFileSync(installPaths().main, 'utf8'));
  const url = /"(file:.*)"/.exec(text ?? '')?.[1];
  const main = url === undefined ? undefined : fileURLToPath(url);
  return main !== undefined && existsSync(main) ? main : undefined;
}

function packageFolder(main: string): string {
  return dirname(dirname(main));
}

function readVersion(main: string): string {
  const manifest = readFileSync(join(packageFolder(main), 'package.json'), 'utf8');
  return (JSON.parse(manifest) as { version: string }).version;
}

function isNewer(main: string, other: string): boolean {
  return readVersion(main).localeCompare(readVersion(other), 'en', { numeric: true }) > 0;
}

function buildsFolder(): string {
  return join(installPaths().folder, 'builds');
}

/** Copies a build unless it's already installed, and returns the copy's `main`. */
async function copyBuild(main: string): Promise<string> {
  const root = packageFolder(main);
  const files = [
    ...PROGRAM_PARTS.flatMap((name) => listFiles(join(root, name), name)),
    ...listAddon(root),
  ];
  // In a clone, the version stays the same after `git pull`.
  const state = files.map(({ path, size, mtime }) => [path, size, mtime]);
  const fingerprint = hash('sha256', JSON.stringify(state)).slice(0, 12);

  const build = join(buildsFolder(), `${readVersion(main)}-${fingerprint}`);
  if (!existsSync(build)) await writeBuild(build, files);
  return join(build, relative(root, main));
}

function listFiles(source: string, path: string): ProgramFile[] {
  const stats = statSync(source, { throwIfNoEntry: false });
  if (stats === undefined) return [];
  if (!stats.isDirectory()) return [{ source, path, size: stats.size, mtime: stats.mtime }];
  return readdirSync(source).flatMap((name) => listFiles(join(source, name), join(path, name)));
}

/** Native code can't be bundled. If koffi is there for weida's sockets, the copy gets it too. */
function listAddon(root: string): ProgramFile[] {
  const koffi = findPackage('koffi', root);
  if (koffi === undefined) return [];
  const binaries = `@koromix/koffi-${process.platform}-${process.arch}`;
  return Object.entries({ koffi, [binaries]: findPackage(binaries, koffi) }).flatMap(
    ([name, folder]) => (folder === undefined ? [] : listFiles(folder, join('node_modules', name))),
  );
}

function findPackage(name: string, from: string): string | undefined {
  const searchPaths = createRequire(join(from, 'package.json')).resolve.paths(name) ?? [];
  const match = searchPaths.map((folder) => join(folder, name)).find((path) => existsSync(path));
  return match === undefined ? undefined : realpathSync(match);
}

async function writeBuild(build: string, files: readonly ProgramFile[]): Promise<void> {
  makeFolder(buildsFolder());
  const draft = await mkdtemp(`${build}.draft-`);
  try {
    for (const folder of new Set(files.map(({ path }) => dirname(path)))) {
      makeFolder(join(draft, folder));
    }
    const copies = files.map((file) => copyInto(draft, file));
    // Wait for all copies even if one fails, so that none is in flight during the cleanup.
    await Promise.allSettled(copies);
    await Promise.all(copies);
    // A build that exists is never copied again, so a power failure must not leave it incomplete.
    await syncTree(draft);
    await renameWithRetries(draft, build);
    await syncFolder(buildsFolder());
  } catch (error) {
    // Another process may have written the same build meanwhile.
    if (!existsSync(build)) throw error;
  } finally {
    await rm(draft, { recursive: true, force: true });
  }
}

async function syncTree(folder: string): Promise<void> {
  const entries = Readable.from(await readdir(folder, { withFileTypes: true }));
  const sync = (entry: Dirent): Promise<void> =>
    (entry.isDirectory() ? syncTree : syncFile)(join(folder, entry.name));
  await entries.forEach(sync, { concurrency: MAX_PARALLEL_SYNCS });
  await syncFolder(folder);
}

/** Preserves the mtime, because a monitor that is older than its files counts as outdated. */
async function copyInto(folder: string, { source, path, mtime }: ProgramFile): Promise<void> {
  await copyFile(source, join(folder, path), constants.COPYFILE_FICLONE);
  await utimes(join(folder, path), mtime, mtime);
}

async function removeOldBuilds(usedFiles: readonly string[]): Promise<void> {
  for (const name of (await orMissing(readdir(buildsFolder()))) ?? []) {
    const build = join(buildsFolder(), name);
    if (usedFiles.some((file) => isInFolder(file, build))) continue;
    const changedAt = (await orMissing(stat(build)))?.mtimeMs ?? 0;
    if (Date.now() - changedAt > MIN_UNUSED_MS) await rm(build, { recursive: true, force: true });
  }
}
