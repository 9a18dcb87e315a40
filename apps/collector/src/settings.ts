import { isDeepStrictEqual } from 'node:util';

import { integer, string, type Values } from '@aepkit/config';
import { BUFFER_BYTES, bufferSettings, dataSettings, SYNCHRONOUS } from '@aepkit/config/internal';
import type { Plugin } from '@aepkit/plugin';
import { own } from '@aepkit/utils';

const MB = 1_000_000;
const DAY_MS = 86_400_000;
const MAX_DAYS = 36_500;
const MAX_MB = 1_000_000_000;

export const settings = {
  ...dataSettings,
  store: string({
    path: true,
    connectionString: true,
    help: 'Where Events go: a folder, or a URL that several collectors can share, such as `postgres://aepkit@db.example/aepkit`. Plugins add schemes, such as `nats://`. The fallback is `events` in the data folder. An empty variable, or a value that starts with `$`, is an error.',
  }),
  'store-password-file': string({
    path: true,
    help: 'File containing the password for a `store` URL. PostgreSQL falls back to the one in the URL, and then to `PGPASSWORD`.',
  }),
  'store-days': integer({
    defaultText: 'no limit',
    min: 1,
    max: MAX_DAYS,
    unit: 'days',
    help: 'How long the store keeps Events.',
  }),
  'store-mb': integer({
    defaultText: 'no limit',
    min: 1,
    max: MAX_MB,
    unit: 'MB',
    help: 'Size limit for a folder store, which deletes its oldest Events first.',
  }),
  synchronous: SYNCHRONOUS,
  buffer: bufferSettings.buffer,
  'buffer-bytes': integer({
    ...BUFFER_BYTES,
    help: 'Memory for buffered Events. In a folder, how much counts as its latest Events.',
    defaultText: '16 MiB for a folder, otherwise up to 256 MiB',
  }),
};

export type StoreValues = Values<typeof settings>;

/** Returns the limits that are set, as a log's options. */
export function toLimits({ 'store-mb': mb, 'store-days': days }: StoreValues) {
  return { maxBytes: mb && mb * MB, retentionMs: days && days * DAY_MS };
}

/**
 * Throws if a setting belongs to another kind of store, since whoever set it is relying on it.
 *
 * @param chosen the plugin that has the store, unless it's a folder
 */
export function rejectUnused(
  values: StoreValues,
  plugins: readonly Plugin[],
  chosen?: Plugin,
): void {
  const { 'store-password-file': password, 'store-mb': mb, 'min-free-mb': minFree } = settings;
  const forFolders = { 'store-mb': mb, 'min-free-mb': minFree };
  const otherStores = plugins.filter((each) => each !== chosen && isOnlyAStore(each));
  const unused = [
    chosen === undefined ? { 'store-password-file': password } : forFolders,
    ...otherStores.map((plugin) => plugin.settings ?? {}),
  ];
  for (const [key, setting] of unused.flatMap((table) => Object.entries(table))) {
    if (!isDeepStrictEqual(own(values, key), setting.default)) throw unusedError(key, chosen?.name);
  }
}

/** A plugin with `setup` may use its settings even if its store wasn't chosen. */
function isOnlyAStore(plugin: Plugin): boolean {
  return plugin.store !== undefined && plugin.setup === undefined;
}

export function unusedError(key: string, kind = 'folder'): Error {
  return new Error(`${key} has no effect on a ${kind} store. Remove it, or change --store`);
}
