// One folder can be spelled in many ways, by agents, editors and people.
import { homedir } from 'node:os';
import { join, relative, resolve } from 'node:path';

import { expandHome, realPath } from '@aepkit/utils/files';

/**
 * Normalizes a path for comparison: accents can be composed or decomposed, macOS and Windows
 * usually ignore case, and Windows accepts either slash.
 */
function toComparable(path: string): string {
  const composed = path.normalize('NFC');
  if (process.platform === 'win32') return composed.toLowerCase().replaceAll('\\', '/');
  return process.platform === 'darwin' ? composed.toLowerCase() : composed;
}

/** Compares two paths by this system's naming rules, without following symlinks. */
export function isSamePath(one: string, other: string): boolean {
  return toComparable(one) === toComparable(other);
}

/** Returns whether `path` is `folder` or inside it, comparing as {@link isSamePath} does. */
export function isInFolder(path: string, folder: string): boolean {
  const inner = toComparable(path);
  const outer = toComparable(folder);
  return inner === outer || inner.startsWith(outer.endsWith('/') ? outer : `${outer}/`);
}

/** Abbreviates the home folder as `~`, as sessions do below the `full` capture level. */
export function withTilde(path: string): string {
  const home = homedir();
  if (!isInFolder(path, home)) return path;
  // Equivalent spellings of the home folder can differ in length, so count segments instead.
  const partStart = process.platform === 'win32' ? /(?=[\\/])/ : /(?=\/)/;
  const depth = home.replace(/[\\/]$/, '').split(partStart).length;
  const segments = path.split(partStart).slice(home === '/' ? 0 : depth);
  return `~${segments.join('')}`;
}

/** Returns the absolute form of a path that a user typed. `~` is the home folder. */
export function expandPath(path: string): string {
  return resolve(expandHome(path));
}

/**
 * Returns every spelling (at most 36) under which a folder may be stored, since the history
 * compares bytes. They vary in symlinks, Unicode normalization, drive letter case and `~`.
 *
 * @param path absolute, relative or starting with `~`
 */
export function folderNames(path: string): readonly string[] {
  const folder = expandPath(path);
  const real = realPath(folder);
  const names = [folder, real, throughHome(real)]
    .flatMap((name) => [name, name.normalize('NFC'), name.normalize('NFD')])
    .flatMap(withEitherDriveLetter)
    .flatMap((name) => [withTilde(name), name]);
  return [...new Set(names)];
}

/** Converts a resolved path to the form that sessions store, with `~` for the home folder. */
export function toStoredPath(real: string): string {
  return withTilde(throughHome(real));
}

/** The home folder itself can be behind a link. */
function throughHome(real: string): string {
  const realHome = realPath(homedir());
  return isInFolder(real, realHome) ? join(homedir(), relative(realHome, real)) : real;
}

/** Editors on Windows write `c:`, and shells `C:`. */
function withEitherDriveLetter(path: string): readonly string[] {
  if (!/^[a-z]:/i.test(path)) return [path];
  const drive = path.charAt(0);
  return [drive.toUpperCase(), drive.toLowerCase()].map((letter) => letter + path.slice(1));
}
