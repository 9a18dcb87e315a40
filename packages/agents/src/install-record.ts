import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { readdir } from 'node:fs/promises';
import { join } from 'node:path';

import { stateFolder } from '@aepkit/config/folders';
import { ignoreErrors } from '@aepkit/envelope/internal';
import { makeFolder, replaceFile } from '@aepkit/spool/files';

/** Name of the file with an {@link InstallRecord}. */
export const RECORD_FILE = 'record.json';

/** Change that an installation made to a settings file. It allows to restore the file to the byte. */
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

/** Returns the folder with the record and the last copy of a settings file. */
export function recordFolder(agent: string, file: string): string {
  return join(stateFolder(), 'hooks', `${agent}-${createHash('sha256').update(file).digest('hex').slice(0, 16)}`);
}

/** Returns the record in such a folder, or undefined if it is missing or damaged. */
export function readRecord(folder: string): InstallRecord | undefined {
  const record = ignoreErrors(() => JSON.parse(readFileSync(join(folder, RECORD_FILE), 'utf8')) as InstallRecord);
  return typeof record?.after === 'string' ? record : undefined;
}

/** Writes a private file into such a folder, and returns its path. */
export async function saveIn(folder: string, name: string, text: string): Promise<string> {
  makeFolder(folder);
  await replaceFile(join(folder, name), text);
  return join(folder, name);
}

/** Returns the folders of the projects in which this user has installed hooks of an agent. */
export async function hookedProjects(agent: string): Promise<readonly string[]> {
  const root = join(stateFolder(), 'hooks');
  const names = (await readdir(root).catch((): string[] => [])).filter((name) => name.replace(/-\w+$/, '') === agent);
  return names.flatMap((name) => readRecord(join(root, name))?.project ?? []);
}
