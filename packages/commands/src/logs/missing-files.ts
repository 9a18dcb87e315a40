// A store numbers its files, and only ever deletes the oldest, so any other gap is someone's doing.
import { join } from 'node:path';

import { LOG_EXTENSION } from '@aepkit/binding-jsonl/internal';

import { JsonlLogsError } from './errors.js';
import { isStoreFile } from './store-files.js';

/** @param names the folder's files, sorted */
export function findMissingFiles(folder: string, names: readonly string[]): JsonlLogsError[] {
  const errors: JsonlLogsError[] = [];
  const all = names.filter(isStoreFile);
  const readable = all.filter((name) => name.endsWith(LOG_EXTENSION));
  // Only an archive shows that the newest file is missing.
  const end = Number.parseInt(all.at(-1) ?? '') + 1;
  for (const [index, name] of readable.entries()) {
    const next = readable[index + 1];
    if ((next === undefined ? end : Number.parseInt(next)) <= Number.parseInt(name) + 1) continue;
    const path = join(folder, name);
    const message = `the store's file after ${path} is missing or compressed, so its Events are left out`;
    errors.push(new JsonlLogsError('missing', message, { path }));
  }
  return errors;
}
