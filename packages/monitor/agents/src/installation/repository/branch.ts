import { join } from 'node:path';

import { ignoreErrors } from '@aepkit/utils';

import { Cursor } from './cursor.js';
import { readFileStart, readText } from './files.js';

const HASH = /^(?:[\da-f]{40}|[\da-f]{64})$/;
const SHORT_HASH_LENGTH = 7;
/** What `HEAD` contains if the real one is in a reftable. */
const IN_REFTABLE = 'ref: refs/heads/.invalid';
/** Git merges tables as they pile up, so it has far fewer. */
const MAX_TABLES = 32;

/** The kinds of value that a ref has in a reftable. */
const ONE_HASH = 1;
const SYMBOLIC = 3;

/**
 * Returns the current branch, the short hash of a detached HEAD, or undefined if neither can be
 * read. Never rejects.
 *
 * @param gitDir from {@link findProject}
 */
export async function readBranch(gitDir: string): Promise<string | undefined> {
  const file = await readText(join(gitDir, 'HEAD'));
  const head = file === IN_REFTABLE ? await readReftables(join(gitDir, 'reftable')) : file;
  if (HASH.test(head)) return head.slice(0, SHORT_HASH_LENGTH);
  return /^ref: refs\/heads\/([^\s\p{Cc}]{1,255})$/u.exec(head)?.[1];
}

/** Returns HEAD from the newest table that has it, in the format of a `HEAD` file. */
async function readReftables(folder: string): Promise<string> {
  const names = (await readText(join(folder, 'tables.list'))).split('\n').slice(-MAX_TABLES);
  for (const name of names.filter((each) => /^[\w-]+\.ref$/.test(each)).reverse()) {
    const table = await readFileStart(join(folder, name));
    const head = ignoreErrors(() => findHead(table));
    if (head !== undefined) return head;
  }
  return '';
}

/**
 * Finds HEAD in a table's first block (git-scm.com/docs/reftable). Refs are sorted, so only a few
 * others, such as `AUTO_MERGE`, come before it.
 *
 * @throws RangeError if the table is truncated
 */
function findHead(table: Buffer): string | undefined {
  // The header has 24 bytes in version 1. Version 2 adds the hash function's id.
  const start = table.readUInt8(4) === 1 ? 24 : 28;
  if (table.toString('latin1', 0, 4) !== 'REFT' || table[start] !== 'r'.charCodeAt(0)) {
    return undefined;
  }
  const hashBytes = table.toString('latin1', 24, start) === 's256' ? 32 : 20;
  // A block ends with its restart points of 3 bytes each, and their count.
  const blockEnd = Math.min(table.readUIntBE(start + 1, 3), table.length);
  const isWhole = blockEnd < table.length;
  const end = isWhole ? blockEnd - 2 - 3 * table.readUInt16BE(blockEnd - 2) : blockEnd;

  const cursor = new Cursor(table, start + 4);
  let name = '';
  while (cursor.offset < end && name < 'HEAD') {
    const prefix = name.slice(0, cursor.readVarint());
    const lengthAndKind = cursor.readVarint();
    const kind = lengthAndKind % 8;
    name = prefix + cursor.readBytes(Math.floor(lengthAndKind / 8)).toString();
    // Skip the update index.
    cursor.readVarint();
    // A deleted ref has no hash, and an annotated tag has two.
    const value = cursor.readBytes(kind === SYMBOLIC ? cursor.readVarint() : kind * hashBytes);
    if (name === 'HEAD') {
      return kind === ONE_HASH ? value.toString('hex') : `ref: ${value.toString()}`;
    }
  }
  return undefined;
}
