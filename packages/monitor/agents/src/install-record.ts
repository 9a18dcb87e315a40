// Records how to restore a settings file. Callers prefix errors with the file's path.
import { createHash } from 'node:crypto';
import { constants } from 'node:fs';
import { access, readdir } from 'node:fs/promises';
import { basename, join } from 'node:path';

import { stateFolder } from '@aepkit/config/internal/folders';
import { errorMessage, ignoreErrors } from '@aepkit/utils';
import { makeFolder, readRegularTextFile, replaceFile } from '@aepkit/utils/files';

import { HookError } from './errors.js';

export const RECORD_FILE = 'record.json';
/** Holds two versions of a settings file of 1 MiB, in which JSON may have escaped every byte. */
const MAX_RECORD_BYTES = 16 * 1024 ** 2;

/** What an installation changed, so that uninstalling can restore the file exactly. */
export interface InstallRecord {
  /** The original text, or null if there was no file. */
  readonly before: string | null;
  /** The text that we wrote. */
  readonly after: string;
  /** The outermost folder that we created. */
  readonly folder?: string | undefined;
  /** The project folder, or undefined for user settings. */
  readonly project?: string | undefined;
}

/** Returns the folder for a settings file's {@link InstallRecord} and latest backup. */
export function recordFolder(agent: string, file: string): string {
  const hash = createHash('sha256').update(file).digest('hex').slice(0, 16);
  return join(stateFolder(), 'hooks', `${agent}-${hash}`);
}

/** Returns the record in a {@link recordFolder}, or undefined if it is missing or damaged. */
export function readRecord(folder: string): InstallRecord | undefined {
  const record = ignoreErrors(
    () =>
      JSON.parse(readRegularTextFile(join(folder, RECORD_FILE), MAX_RECORD_BYTES)) as InstallRecord,
  );
  return typeof record?.after === 'string' ? record : undefined;
}

/**
 * Creates the file's {@link recordFolder}, saves its text there if it has any, and returns the
 * copy's path. Call it before changing the settings.
 *
 * @throws {@link HookError} `unwritable` if the folder can't be written
 */
export async function backUp(
  folder: string,
  file: string,
  text: string | undefined,
): Promise<string | undefined> {
  try {
    makeFolder(folder);
    await access(folder, constants.W_OK);
  } catch (error) {
    throw new HookError(
      'unwritable',
      `cannot be backed up: ${errorMessage(error)}. Set AEP_STATE to a folder that you can write to`,
    );
  }
  return text === undefined ? undefined : await writeRecordFile(folder, basename(file), text);
}

/** Writes a private file into an existing {@link recordFolder}, and returns its path. */
export async function writeRecordFile(folder: string, name: string, text: string): Promise<string> {
  await replaceFile(join(folder, name), text);
  return join(folder, name);
}

/** Returns the project folders where this user has installed an agent's hooks. */
export async function hookedProjects(agent: string): Promise<readonly string[]> {
  const root = join(stateFolder(), 'hooks');
  const names = (await readdir(root).catch((): string[] => [])).filter(
    (name) => name.replace(/-\w+$/, '') === agent,
  );
  return names.flatMap((name) => readRecord(join(root, name))?.project ?? []);
}
