import { isDeepStrictEqual } from 'node:util';

import { choice, integer, string, type Values } from '@aepkit/config';
import { BUFFER_BYTES, bufferSettings, dataSettings } from '@aepkit/config/internal';
import type { UnsetLimitError } from '@aepkit/hub/internal';
import type { Plugin } from '@aepkit/plugin';
import { own } from '@aepkit/utils';

const MB = 1_000_000;
const DAY_MS = 86_400_000;
const MAX_DAYS = 36_500;
const MAX_MB = 1_000_000_000;
export const DEFAULT_MAX_BYTES = 512 * MB;

/** The limits have no default here, since a store has to tell one from a value that was set. */
export const settings = {
  data: dataSettings.data,
  store: string({
    connectionString: true,
    help: 'Where Events go: a folder, or a URL that several collectors can share, such as `postgres://aepkit@db.example/aepkit`. Plugins add schemes, such as `nats://`. The fallback is `events` in the data folder.',
  }),
  'store-password-file': string({
    help: 'File containing the password for a `store` URL. PostgreSQL falls back to the one in the URL, and then to `PGPASSWORD`.',
  }),
  'store-days': integer({
    defaultText: 'no limit for a folder, otherwise 7',
    min: 1,
    max: MAX_DAYS,
    unit: 'days',
    help: 'How long the store keeps Events. Once you raise it above the default, every start needs it.',
  }),
  'store-mb': integer({
    defaultText: '512',
    min: 1,
    max: MAX_MB,
    unit: 'MB',
    help: 'Size limit for a folder store, which deletes its oldest Events first. Once you raise it above the default, every start needs it.',
  }),
  synchronous: choice({
    values: ['normal', 'full'],
    default: 'normal',
    help: 'Durability of a folder store: `normal` survives a process crash, `full` a power failure.',
  }),
  buffer: bufferSettings.buffer,
  'buffer-bytes': integer({
    ...BUFFER_BYTES,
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
  const { 'store-password-file': password, 'store-mb': mb, synchronous } = settings;
  const otherStores = plugins.filter((each) => each !== chosen && isOnlyAStore(each));
  const unused = [
    chosen === undefined ? { 'store-password-file': password } : { 'store-mb': mb, synchronous },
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

/** Names our settings, where a log's error names its options. */
export function describeError(error: Error): string {
  if (!isUnsetLimit(error)) return error.message;
  const { option, recorded, problem } = error;
  const [key, unit, max] =
    option === 'maxBytes' ? ['store-mb', MB, MAX_MB] : ['store-days', DAY_MS, MAX_DAYS];
  const remedy =
    recorded === undefined
      ? `set --${key} to its previous value`
      : `start with --${key} ${Math.min(Math.ceil(recorded / unit), max)}`;
  return `${problem}. To keep them, ${remedy}. A lower value deletes them`;
}

/** A plugin's log may have its own copy of the class. */
function isUnsetLimit(error: Error): error is UnsetLimitError {
  return own(error, 'code') === 'limit-unset';
}
