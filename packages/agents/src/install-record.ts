import { createHash } from 'node:crypto';
import { readdir, readFile, rm } from 'node:fs/promises';
import { basename, join } from 'node:path';

import { stateFolder } from '@aepkit/config/folders';
import { makeFolder, replaceFile } from '@aepkit/spool/files';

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

function folderOf(agent: string, settings: string): string {
  return join(stateFolder(), 'hooks', `${agent}-${createHash('sha256').update(settings).digest('hex').slice(0, 16)}`);
}

/** Returns the record of a settings file, or undefined if there is none that makes sense. */
export async function readRecord(agent: string, settings: string): Promise<InstallRecord | undefined> {
  return await recordIn(folderOf(agent, settings));
}

/** Returns the folders of the projects in which this user has installed hooks of an agent. */
export async function hookedProjects(agent: string): Promise<readonly string[]> {
  const root = join(stateFolder(), 'hooks');
  const names = (await readdir(root).catch((): string[] => [])).filter((name) => name.replace(/-\w+$/, '') === agent);
  const records = await Promise.all(names.map((name) => recordIn(join(root, name))));
  return records.flatMap((record) => record?.project ?? []);
}

async function recordIn(folder: string): Promise<InstallRecord | undefined> {
  try {
    const record = JSON.parse(await readFile(join(folder, 'record.json'), 'utf8')) as InstallRecord;
    return typeof record.after === 'string' ? record : undefined;
  } catch {
    return undefined;
  }
}

/** Stores the record of a settings file. Undefined removes it. */
export async function writeRecord(agent: string, settings: string, record: InstallRecord | undefined): Promise<void> {
  const folder = folderOf(agent, settings);
  if (record === undefined) return rm(join(folder, 'record.json'), { force: true });
  makeFolder(folder);
  await replaceFile(join(folder, 'record.json'), JSON.stringify(record));
}

/** Saves a copy of a settings file before it is changed, in place of the last copy. Returns its path. */
export async function saveBackup(agent: string, settings: string, text: string): Promise<string> {
  const path = join(folderOf(agent, settings), basename(settings));
  makeFolder(folderOf(agent, settings));
  await replaceFile(path, text);
  return path;
}
