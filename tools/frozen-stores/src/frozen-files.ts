// Moves a store's files between a home folder and a frozen folder, which keeps no mode, time or
// real path.
import { hash } from 'node:crypto';
import { mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join, relative, sep } from 'node:path';
import { gunzipSync, gzipSync } from 'node:zlib';

/** The contents of files, by their relative path. Text is held as Latin-1, which keeps any byte. */
type Files = ReadonlyMap<string, string>;

/** Has a folder for each commit that has frozen stores, and in that, one for each store. */
export const FIXTURES: string =
  process.env.AEPKIT_FROZEN ?? join(import.meta.dirname, '../fixtures');

/** The home folder that frozen files name. */
const FROZEN_HOME = '/home/kim';
const EXPECTED = 'expected.json';

/** A store that has been filled in a home folder. */
export interface Filled<Expected = unknown> {
  /** Its files and folders, relative to the home folder. */
  readonly paths: readonly string[];
  /** What it must read as, with whatever a reader needs, such as tokens. */
  readonly expected: Expected;
}

export function freeze(home: string, { paths, expected }: Filled, folder: string): void {
  const files = relocate(readFiles(home, paths), home, FROZEN_HOME);
  for (const [path, content] of files) {
    const bytes = Buffer.from(content, 'latin1');
    // A hidden folder such as `.claude` would count as settings of this repository.
    const file = join(folder, 'home', path.replaceAll(/(?<=^|\/)\./g, 'dot-'));
    if (isDatabase(path)) write(`${file}.gz`, gzipSync(bytes));
    else write(file, bytes);
  }
  const text = `${JSON.stringify(expected, undefined, 2)}\n`;
  write(join(folder, EXPECTED), Buffer.from(text.replaceAll(home, FROZEN_HOME)));
}

/** Copies a frozen store into a home folder, and returns what it must read as. */
export function thaw(folder: string, home: string): unknown {
  const files = new Map<string, string>();
  for (const [name, content] of readFiles(join(folder, 'home'), ['.'])) {
    const path = name.replaceAll(/(?<=^|\/)dot-/g, '.').replace(/\.gz$/, '');
    const bytes = Buffer.from(content, 'latin1');
    files.set(path, (isDatabase(path) ? gunzipSync(bytes) : bytes).toString('latin1'));
  }
  for (const [path, content] of relocate(files, FROZEN_HOME, home)) {
    write(join(home, path), Buffer.from(content, 'latin1'));
  }
  return JSON.parse(readFileSync(join(folder, EXPECTED), 'utf8').replaceAll(FROZEN_HOME, home));
}

function isDatabase(path: string): boolean {
  return path.endsWith('.sqlite');
}

function readFiles(root: string, paths: readonly string[]): Files {
  const below = (path: string): string[] =>
    statSync(path).isFile() ? [path] : readdirSync(path).flatMap((name) => below(join(path, name)));
  const files = paths.flatMap((path) => below(join(root, path)));
  const toName = (file: string): string => relative(root, file).replaceAll(sep, '/');
  return new Map(files.map((file) => [toName(file), readFileSync(file, 'latin1')]));
}

/** Install records and a followed folder's state are named after a hash of a path. */
function relocate(files: Files, from: string, to: string): Files {
  const toHash = (home: string, path: string): string =>
    hash('sha256', `${home}/${path}`).slice(0, 16);
  const hashed = [...files.keys()].flatMap((path) => [path, dirname(path)]);
  const rename = (name: string): string =>
    hashed.reduce((text, path) => text.replace(toHash(from, path), toHash(to, path)), name);
  return new Map(
    Array.from(files, ([path, content]) => {
      if (isDatabase(path) && content.includes(from)) throw new Error(`${path} names ${from}`);
      return [rename(path), content.replaceAll(from, to)];
    }),
  );
}

/** The product refuses secrets that others can read, and runs a few of these files. */
function write(file: string, bytes: Buffer): void {
  mkdirSync(dirname(file), { recursive: true, mode: 0o700 });
  const isScript = bytes.toString('latin1', 0, 2) === '#!';
  writeFileSync(file, bytes, { mode: isScript ? 0o700 : 0o600 });
}
