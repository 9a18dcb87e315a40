// Records how to restore a settings file. Error messages have no subject: callers start them with
// the path of the file.
import { createHash } from 'node:crypto';
import { constants, readFileSync } from 'node:fs';
import { access, readdir } from 'node:fs/promises';
import { join } from 'node:path';

import { stateFolder } from '@aepkit/config/folders';
import { ignoreErrors } from '@aepkit/utils';
import { makeFolder, replaceFile } from '@aepkit/utils/files';

import { HookError } from './errors.js';

/** Name of the file with an {@link InstallRecord}. */
export const RECORD_FILE = 'record.json';

/**
 * Change that an installation made to a settings file. With it, uninstalling restores the file
 * exactly.
 */
export interface InstallRecord {
  /** Text from before. Null if there was no file. */
  readonly before: string | null;
  /** Text that was written. */
  readonly after: string;
  /** Outermost folder that was created. */
  readonly folder?: string | undefined;
  /** Folder of the project. Missing for the settings of the user. */
  readonly project?: string | undefined;
}

/** Returns the folder with the {@link InstallRecord} and the latest backup of a settings file. */
export function recordFolder(agent: string, file: string): string {
  const hash = createHash('sha256').update(file).digest('hex').slice(0, 16);
  return join(stateFolder(), 'hooks', `${agent}-${hash}`);
}

/** Returns the record in a {@link recordFolder}, or undefined if it is missing or damaged. */
export function readRecord(folder: string): InstallRecord | undefined {
  const record = ignoreErrors(
    () => JSON.parse(readFileSync(join(folder, RECORD_FILE), 'utf8')) as InstallRecord,
  );
  return typeof record?.after === 'string' ? record : undefined;
}

/**
 * Creates a {@link recordFolder}. Call it before the settings change. Throws {@link HookError}
 * `unwritable`.
 */
export async function makeRecordFolder(folder: string): Promise<void> {
  try {
    makeFolder(folder);
    await access(folder, constants.W_OK);
  } catch (error) {
    throw new HookError(
      'unwritable',
      `cannot be backed up: ${(error as Error).message}. Set AEP_STATE to a folder that you can write to`,
    );
  }
}

/** Writes a private file into an existing {@link recordFolder}, and returns its path. */
export async function saveIn(folder: string, name: string, text: string): Promise<string> {
  await replaceFile(join(folder, name), text);
  return join(folder, name);
}

/** Returns the folders of the projects in which this user has installed hooks of an agent. */
export async function hookedProjects(agent: string): Promise<readonly string[]> {
  const root = join(stateFolder(), 'hooks');
  const names = (await readdir(root).catch((): string[] => [])).filter(
    (name) => name.replace(/-\w+$/, '') === agent,
  );
  return names.flatMap((name) => readRecord(join(root, name))?.project ?? []);
}
