// Reads and replaces settings files. Error messages have no
// subject: callers start them with the path of the file.
import { constants } from 'node:fs';
import { access, chown, readFile, readlink, realpath, rm, stat } from 'node:fs/promises';
import { dirname, resolve } from 'node:path';

import { errorCode, makeFolder, replaceFile } from '@aepkit/utils/files';
import { createTwoFilesPatch, FILE_HEADERS_ONLY } from 'diff';

import { HookError } from './errors.js';

/** Maximum size of a settings file in bytes. */
const MAX_SETTINGS_BYTES = 1_048_576;

/**
 * Returns the text of a settings file, or undefined if there is none. Throws {@link HookError}
 * `unreadable`.
 */
export async function readSettings(path: string): Promise<string | undefined> {
  try {
    const stats = await stat(path);
    if (!stats.isFile()) throw new Error('it is not a file');
    if (stats.size > MAX_SETTINGS_BYTES) {
      throw new Error(`it is larger than ${MAX_SETTINGS_BYTES} bytes`);
    }
    // The text is written back later, so no byte may get lost. `ignoreBOM` keeps a byte order mark.
    return new TextDecoder('utf-8', { fatal: true, ignoreBOM: true }).decode(await readFile(path));
  } catch (error) {
    if (errorCode(error) === 'ENOENT') return undefined;
    throw new HookError('unreadable', `cannot be read: ${(error as Error).message}`, {
      cause: error,
    });
  }
}

/** New text of a settings file. */
export interface SettingsChange {
  /** Text that was read. Undefined if there was no file. */
  readonly before: string | undefined;
  /** New text. Undefined removes the file. */
  readonly after: string | undefined;
  /** Permissions of a new file. An existing file keeps its permissions. */
  readonly mode?: number;
}

/**
 * Replaces or removes a settings file. Follows symbolic links, and keeps the owner of the file.
 * Returns the outermost folder that it had to create.
 *
 * Throws {@link HookError} `unwritable`, or `changed` if the text is no longer the one that was
 * read.
 */
export async function replaceSettings(
  path: string,
  { before, after, mode = 0o600 }: SettingsChange,
): Promise<string | undefined> {
  const check = async (): Promise<void> => {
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
      await check();
      await rm(target, { force: true });
      return undefined;
    }
    const created = makeFolder(dirname(target), 0o755);
    await replaceFile(target, after, {
      mode: stats === undefined ? mode : stats.mode & 0o777,
      sync: true,
      check,
    });
    // With sudo, the file has to stay the user's.
    if (stats !== undefined) await chown(target, stats.uid, stats.gid).catch(() => undefined);
    return created;
  } catch (error) {
    throw error instanceof HookError
      ? error
      : new HookError('unwritable', `cannot be written: ${(error as Error).message}`, {
          cause: error,
        });
  }
}

/** Follows links, of which the last may lead to a file that does not exist yet. */
async function resolveLinks(path: string): Promise<string> {
  try {
    return await realpath(path);
  } catch (error) {
    if (errorCode(error) !== 'ENOENT') throw error;
    const link = await readlink(path).catch(() => undefined);
    return link === undefined ? path : resolveLinks(resolve(dirname(path), link));
  }
}

/** Returns a change as a unified diff. Empty if there is none. */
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
    {
      context: 3,
      headerOptions: FILE_HEADERS_ONLY,
    },
  );
}
