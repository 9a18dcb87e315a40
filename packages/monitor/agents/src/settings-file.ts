// Reads and replaces settings files. Callers prefix errors with the file's path.
import { constants } from 'node:fs';
import { access, chown, readFile, rm, stat } from 'node:fs/promises';
import { dirname } from 'node:path';

import { errorMessage } from '@aepkit/utils';
import {
  decodeTextFile,
  errorCode,
  makeFolder,
  replaceFile,
  resolveLinks,
  syncFolder,
} from '@aepkit/utils/files';
import { createTwoFilesPatch, FILE_HEADERS_ONLY } from 'diff';

import { HookError } from './errors.js';

const MAX_SETTINGS_BYTES = 1_048_576;

/**
 * Returns a settings file's text, or undefined if it doesn't exist.
 *
 * @throws {@link HookError} `unreadable` if it's inaccessible, too large or not UTF-8
 */
export async function readSettings(path: string): Promise<string | undefined> {
  try {
    const stats = await stat(path);
    if (!stats.isFile()) throw new Error('it is not a file');
    if (stats.size > MAX_SETTINGS_BYTES) {
      throw new Error(`it is larger than ${MAX_SETTINGS_BYTES} bytes`);
    }
    const bytes = await readFile(path);
    const text = decodeTextFile(bytes, 'it');
    // The text is written back later, so it keeps the byte-order mark that decoding has dropped.
    return Buffer.byteLength(text) < bytes.length ? `\ufeff${text}` : text;
  } catch (error) {
    if (errorCode(error) === 'ENOENT') return undefined;
    throw new HookError('unreadable', `cannot be read: ${errorMessage(error)}`, {
      cause: error,
    });
  }
}

export interface SettingsChange {
  /** The text that was read, or undefined if there was no file. */
  readonly before: string | undefined;
  /** The new text, or undefined to delete the file. */
  readonly after: string | undefined;
  /** The mode for a new file. An existing file keeps its own. */
  readonly mode?: number;
}

/**
 * Replaces or deletes a settings file, following symlinks and preserving its owner. Returns the
 * outermost folder that it had to create.
 *
 * @throws {@link HookError} `changed` if the file no longer matches `before`, or `unwritable`
 */
export async function replaceSettings(
  path: string,
  { before, after, mode = 0o600 }: SettingsChange,
): Promise<string | undefined> {
  const assertUnchanged = async (): Promise<void> => {
    if ((await readSettings(path)) !== before) {
      throw new HookError('changed', 'was changed by another program at the same time. Try again');
    }
  };
  try {
    const target = await resolveLinks(path);
    const stats = before === undefined ? undefined : await stat(target);
    // `replaceFile` and `rm` would succeed even for a read-only file, so check the permission here.
    if (stats !== undefined) await access(target, constants.W_OK);
    if (after === undefined) {
      await assertUnchanged();
      await rm(target, { force: true });
      await syncFolder(dirname(target));
      return undefined;
    }
    const createdFolder = makeFolder(dirname(target), 0o755);
    await replaceFile(target, after, {
      mode: stats === undefined ? mode : stats.mode & 0o777,
      check: assertUnchanged,
    });
    // Under sudo, the user must remain the owner.
    if (stats !== undefined) await chown(target, stats.uid, stats.gid).catch(() => undefined);
    return createdFolder;
  } catch (error) {
    if (error instanceof HookError) throw error;
    const message = `cannot be written: ${errorMessage(error)}`;
    throw new HookError('unwritable', message, { cause: error });
  }
}

/** Formats a change as a unified diff, which is empty if nothing changed. */
export function textDiff({
  file,
  before,
  after,
}: SettingsChange & { readonly file: string }): string {
  if (before === after) return '';
  return createTwoFilesPatch(
    before === undefined ? '/dev/null' : file,
    after === undefined ? '/dev/null' : file,
    before ?? '',
    after ?? '',
    undefined,
    undefined,
    { context: 3, headerOptions: FILE_HEADERS_ONLY },
  );
}
