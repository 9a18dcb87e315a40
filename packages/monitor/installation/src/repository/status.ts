// What `git status` would say about a few files.
import { createHash } from 'node:crypto';
import type { BigIntStats } from 'node:fs';
import { lstat } from 'node:fs/promises';
import { homedir } from 'node:os';
import { dirname, join, relative, sep } from 'node:path';

import { ignoreErrors } from '@aepkit/utils';

import { findCommonDir, readCommit } from './branch.js';
import { Cursor } from './cursor.js';
import { followLinks, readPart, readText } from './files.js';
import { Objects } from './objects.js';
import { isIgnoredBy } from './patterns.js';
import { findTop, followExisting } from './project.js';

const MAX_INDEX_BYTES = 67_108_864;
const MAX_FILE_BYTES = 16_777_216;
const MAX_IGNORE_BYTES = 65_536;
const MAX_NAME_BYTES = 4096;
/** No object has this hash. Unlike a missing commit, it doesn't make every file new. */
const UNREADABLE_COMMIT = '0'.repeat(40);
const EXTENDED_ENTRY = 0x4000;

/** How a file differs from the last commit. */
export interface FileStatus {
  /** Its path in the worktree, with `/`. */
  readonly name: string;
  /** Empty if it's as the last commit has it. */
  readonly changes: readonly ('staged' | 'unstaged' | 'untracked' | 'ignored')[];
  /** In milliseconds since 1970. Undefined if it doesn't exist. */
  readonly modifiedAt: number | undefined;
}

interface IndexEntry {
  readonly hash: string;
  /** Size and modification time of the file when Git last saw it with that hash. */
  readonly stamp: string;
}

/** A checkout at one moment. Its methods never reject. */
export class Worktree {
  readonly #top: string;
  readonly #commonDir: string;
  readonly #head: string | undefined;
  readonly #index: ReadonlyMap<string, IndexEntry> | undefined;
  readonly #objects: Objects;
  readonly #ignoreFiles = new Map<string, Promise<string[]>>();

  /** Takes `worktree` and `gitDir` of {@link findProject}. */
  static async open(top: string, gitDir: string): Promise<Worktree> {
    const commonDir = findCommonDir(gitDir);
    const hasReftables = (await followLinks(join(commonDir, 'reftable'))) !== undefined;
    const head = hasReftables ? UNREADABLE_COMMIT : await readCommit(gitDir);
    const bytes = await readPart(join(gitDir, 'index'), MAX_INDEX_BYTES);
    const index = ignoreErrors(() => parseIndex(bytes, head === undefined ? 20 : head.length / 2));
    return new Worktree(top, commonDir, head, index);
  }

  private constructor(
    top: string,
    commonDir: string,
    head: string | undefined,
    index: ReadonlyMap<string, IndexEntry> | undefined,
  ) {
    this.#top = top;
    this.#commonDir = commonDir;
    this.#head = head;
    this.#index = index;
    this.#objects = new Objects(join(commonDir, 'objects'));
  }

  /** Returns an absolute path as Git names it here. It begins with `..` if it's outside. */
  async toName(path: string): Promise<string> {
    return relative(this.#top, await followExisting(path)).replaceAll(sep, '/');
  }

  /**
   * Returns the status of a file by its absolute path. Undefined if it's outside this checkout, or
   * in another one inside it. If the index or the last commit can't be read, nothing is `staged`.
   */
  async readStatus(path: string): Promise<FileStatus | undefined> {
    const real = await followExisting(path);
    if ((await findTop(dirname(real))) !== this.#top) return undefined;
    const name = await this.toName(real);
    const stats = await lstat(real, { bigint: true }).catch(() => undefined);
    const entry = this.#index?.get(name);
    const committed = await this.#findFile(this.#head, name).catch(() => entry?.hash);
    const staged = this.#index === undefined ? committed : entry?.hash;

    const changes: FileStatus['changes'][number][] = staged === committed ? [] : ['staged'];
    if (staged === undefined) {
      if (stats) changes.push((await this.#isIgnored(name)) ? 'ignored' : 'untracked');
    } else if (!stats || (toStamp(stats) !== entry?.stamp && !(await hasHash(real, staged)))) {
      changes.push('unstaged');
    }
    return { name, changes, modifiedAt: stats && Number(stats.mtimeMs) };
  }

  /** Returns whether the last commit has another version of a file than an earlier commit. */
  async wasCommittedSince(commit: string | undefined, name: string): Promise<boolean> {
    const versions = [commit, this.#head].map((each) => this.#findFile(each, name));
    const [before, now] = await Promise.all(versions).catch(() => []);
    return before !== now;
  }

  async #findFile(commit: string | undefined, name: string): Promise<string | undefined> {
    return commit === undefined ? undefined : await this.#objects.findFile(commit, name);
  }

  /** The nearest ignore file decides, and nothing inside an ignored folder can be included. */
  async #isIgnored(name: string): Promise<boolean> {
    const parts = name.split('/');
    const files = [
      { depth: 0, path: join(homedir(), '.config', 'git', 'ignore') },
      { depth: 0, path: join(this.#commonDir, 'info', 'exclude') },
    ];
    for (const depth of parts.keys()) {
      files.push({ depth, path: join(this.#top, ...parts.slice(0, depth), '.gitignore') });
      let isIgnored = false;
      for (const file of files) {
        const path = parts.slice(file.depth, depth + 1).join('/');
        const lines = await this.#readIgnoreFile(file.path);
        isIgnored = isIgnoredBy(lines, path, depth < parts.length - 1) ?? isIgnored;
      }
      if (isIgnored) return true;
    }
    return false;
  }

  #readIgnoreFile(path: string): Promise<string[]> {
    const lines =
      this.#ignoreFiles.get(path) ??
      readText(path, MAX_IGNORE_BYTES).then((text) => text.split('\n').map((s) => s.trimEnd()));
    this.#ignoreFiles.set(path, lines);
    return lines;
  }
}

function toStamp({ size, mtimeNs }: BigIntStats): string {
  return `${size} ${mtimeNs}`;
}

/** Git may have converted the line endings. Other filters would take running a program. */
async function hasHash(path: string, hash: string): Promise<boolean> {
  const content = await readPart(path, MAX_FILE_BYTES);
  const withLf = Buffer.from(content.toString('latin1').replaceAll('\r\n', '\n'), 'latin1');
  return [content, withLf].some((bytes) => {
    const blob = createHash(hash.length === 40 ? 'sha1' : 'sha256').update(
      `blob ${bytes.length}\0`,
    );
    return blob.update(bytes).digest('hex') === hash;
  });
}

/** Reads versions 2 to 4 of gitformat-index. Throws if it's damaged, or split into two files. */
function parseIndex(bytes: Buffer, hashBytes: number): Map<string, IndexEntry> {
  const entries = new Map<string, IndexEntry>();
  // Until something is added, a repository has no index.
  if (bytes.length === 0) return entries;
  const cursor = new Cursor(bytes, 12);
  const sharesPrefixes = bytes.readUInt32BE(4) === 4;
  let name: Buffer = Buffer.alloc(0);
  for (let left = bytes.readUInt32BE(8); left > 0; left -= 1) {
    const start = cursor.offset;
    const stat = cursor.readBytes(40);
    const hash = cursor.readBytes(hashBytes).toString('hex');
    if (cursor.readBytes(2).readUInt16BE() & EXTENDED_ENTRY) cursor.readBytes(2);
    if (sharesPrefixes) {
      const kept = name.subarray(0, name.length - cursor.readOffset());
      name = Buffer.concat([kept, cursor.readName()]);
    } else {
      name = cursor.readName();
      cursor.offset = start + 8 * Math.ceil((cursor.offset - start) / 8);
    }
    if (name.length > MAX_NAME_BYTES) throw new RangeError('a name is too long');
    const mtimeNs = BigInt(stat.readUInt32BE(8)) * 1_000_000_000n + BigInt(stat.readUInt32BE(12));
    entries.set(name.toString(), { hash, stamp: `${stat.readUInt32BE(36)} ${mtimeNs}` });
  }
  if (cursor.readBytes(4).toString() === 'link') throw new Error('the index is split');
  return entries;
}
