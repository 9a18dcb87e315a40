// The file in which replies outlast a restart.
import { readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';

import { elementsOf, ignoreErrors, isCount, own, ownString } from '@aepkit/utils';
import { replaceFile } from '@aepkit/utils/files';

import type { Entry } from './queue.js';

const FILE = 'replies.json';

/** Writes the file, which only its owner can read. Rejects with the error of the file system. */
export async function saveEntries(data: string, entries: readonly Entry[]): Promise<void> {
  const file = join(data, FILE);
  if (entries.length === 0) await rm(file, { force: true });
  // After a power cut, an older content would send a reply again.
  else await replaceFile(file, JSON.stringify(entries), { sync: true });
}

/** Reads the file. It counts as empty if it is missing or damaged. */
export async function loadEntries(data: string): Promise<Entry[]> {
  const text = await readFile(join(data, FILE), 'utf8').catch(() => '');
  const values: readonly unknown[] = elementsOf(ignoreErrors<unknown>(() => JSON.parse(text)));
  return values.filter(isEntry);
}

function isEntry(value: unknown): value is Entry {
  const name = own(value, 'name');
  const text = own(value, 'text');
  const authors = own(value, 'authors');
  return (
    Array.isArray(authors) &&
    authors.every((author) => ownString(author, 'name') !== undefined) &&
    ['sessionId', 'turn', 'since'].every((member) => isCount(own(value, member))) &&
    ['id', 'kind', 'state'].every((member) => ownString(value, member) !== undefined) &&
    ['agent', 'session'].every((member) => ownString(name, member) !== undefined) &&
    (text === null || typeof text === 'string')
  );
}
