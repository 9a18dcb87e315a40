// Names change all the time, so they have a file of their own. As bookmarks, they'd fill the log.
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';

import type { Names } from '@aepkit/hub';
import { LogError } from '@aepkit/hub/durable';
import {
  coalesced,
  delay,
  ignoreErrors,
  isObject,
  type Resolvers,
  systemTimers,
  withResolvers,
} from '@aepkit/utils';
import { orMissing, replaceFile } from '@aepkit/utils/files';

import { closedError, rethrow, writeError } from './errors.js';

const PAUSE_MS_PER_CHANGE = 10;
const MAX_PAUSE_MS = 200;

type Texts = ReadonlyMap<string, string>;

interface Change {
  readonly name: string;
  readonly expected: string | undefined;
  readonly next: string | undefined;
  readonly result: Resolvers<boolean>;
}

/** Accepts changes until `stopping` aborts. `settled` then waits for the last ones. */
export function openNames(
  folder: string,
  stopping: AbortSignal,
): { readonly names: Names; readonly settled: () => Promise<void> } {
  const path = join(folder, 'names.json');
  const queue: Change[] = [];
  let saved: Promise<Texts> | undefined;

  /** A damaged file only stops the names, and only until it's restored or deleted. */
  function load(): Promise<Texts> {
    saved ??= readTexts(path).catch((error: unknown) => {
      saved = undefined;
      return rethrow(error);
    });
    return saved;
  }

  async function apply(changes: readonly Change[]): Promise<void> {
    const texts = new Map(await load());
    const applied = new Set<Change>();
    for (const change of changes) {
      const { name, expected, next } = change;
      if (texts.get(name) !== expected) continue;
      applied.add(change);
      if (next === undefined) texts.delete(name);
      else texts.set(name, next);
    }
    if (applied.size > 0) await writeTexts(path, texts);
    saved = Promise.resolve(texts);
    for (const change of changes) change.result.resolve(applied.has(change));
  }

  const save = coalesced(async () => {
    const changes = queue.splice(0);
    if (changes.length === 0) return;
    await apply(changes).catch((error: unknown) => {
      for (const { result } of changes) result.reject(error);
    });
    // Many consumers would otherwise keep the disk busy with one copy of the file after another.
    const pauseMs = Math.min(PAUSE_MS_PER_CHANGE * (changes.length - 1), MAX_PAUSE_MS);
    if (pauseMs > 0 && queue.length > 0) await delay(systemTimers, pauseMs, stopping);
  });

  function compareAndSet(name: string, expected?: string, next?: string): Promise<boolean> {
    if (stopping.aborted) return Promise.reject(closedError());
    const result = withResolvers<boolean>();
    queue.push({ name, expected, next, result });
    void save();
    return result.promise;
  }

  const get = async (name: string) => (await load()).get(name);
  return { names: { get, list: load, compareAndSet }, settled: save };
}

async function readTexts(path: string): Promise<Texts> {
  const json = (await orMissing(readFile(path, 'utf8'))) ?? '{}';
  const texts = ignoreErrors((): unknown => JSON.parse(json));
  if (isObject(texts) && Object.values(texts).every((text) => typeof text === 'string')) {
    return new Map(Object.entries(texts as Record<string, string>));
  }
  const remedy = 'Restore it from a backup, or delete it to make every named consumer start over';
  throw new LogError('corrupt', `${path} is damaged. ${remedy}`, {
    advice: `its file names.json is damaged. ${remedy}`,
  });
}

async function writeTexts(path: string, texts: Texts): Promise<void> {
  const json = JSON.stringify(Object.fromEntries(texts), undefined, 2);
  await replaceFile(path, `${json}\n`).catch((error: unknown) => {
    throw writeError(error);
  });
}
