// Changes a settings file of an agent, so that the change can be taken back to the byte.
import { rm } from 'node:fs/promises';
import { basename, join } from 'node:path';

import { removeFolders } from '@aepkit/installation';

import { withFilePath } from './errors.js';
import {
  type InstallRecord,
  makeRecordFolder,
  readRecord,
  RECORD_FILE,
  recordFolder,
  saveIn,
} from './install-record.js';
import { readSettings, replaceSettings, type SettingsChange } from './settings-file.js';

/** Change of a settings file. `after` equals `before` if there is nothing to do. */
export interface HookChange extends Omit<SettingsChange, 'mode'> {
  readonly file: string;
  /** Copy of the file from before the change. */
  readonly backup?: string | undefined;
}

/** A settings file, and how to recognise the entries of aepkit in it. */
export interface SettingsTarget {
  readonly agent: string;
  readonly file: string;
  /** Folder of the project. Missing for the settings of the user. */
  readonly project?: string | undefined;
  readonly hasOurs: (text: string) => boolean;
  /**
   * Removes our entries from a text that somebody has changed since. `earlier` is the text from
   * before they were added. Undefined removes the file.
   */
  readonly removeOurs: (text: string, earlier: string) => string | undefined;
}

/**
 * Returns the new text of a settings file, from its `current` text and from `original`, the text
 * without our entries. Undefined stands for no file.
 */
type SettingsEdit = (
  current: string | undefined,
  original: string | undefined,
) => string | undefined;

/**
 * Changes the settings file of an agent. It saves a copy first, and records how to take the change
 * back.
 */
export async function changeSettings(
  target: SettingsTarget,
  { dryRun }: { readonly dryRun?: boolean | undefined },
  edit: SettingsEdit,
): Promise<HookChange> {
  const { agent, file, project } = target;
  const saved = recordFolder(agent, file);
  try {
    const before = await readSettings(file);
    const record = readRecord(saved);
    const original = findOriginal(target, before, record);
    const after = edit(before, original);
    if (dryRun === true || after === before) return { file, before, after };

    await makeRecordFolder(saved);
    const backup = before === undefined ? undefined : await saveIn(saved, basename(file), before);
    const mode = project === undefined ? 0o600 : 0o644;
    const created = await replaceSettings(file, { before, after, mode });
    // The outermost folder that was created for the file, now or by an earlier installation.
    const folder = created ?? record?.folder;
    if (after === undefined && folder !== undefined) await removeFolders(file, folder);

    if (after === original) {
      await rm(join(saved, RECORD_FILE), { force: true });
    } else {
      const newRecord = { before: original ?? null, after, folder, project };
      await saveIn(saved, RECORD_FILE, JSON.stringify(newRecord));
    }
    return { file, before, after, backup };
  } catch (error) {
    throw withFilePath(error, file);
  }
}

/**
 * Returns the text of a settings file without our entries. Undefined if it was created for them.
 */
function findOriginal(
  { hasOurs, removeOurs }: SettingsTarget,
  text: string | undefined,
  record: InstallRecord | undefined,
): string | undefined {
  if (text === undefined || !hasOurs(text)) return text;
  if (record?.after === text) return record.before ?? undefined;
  const rest = removeOurs(text, record?.before ?? '');
  return record?.before === null && /^\s*(?:\{\s*\})?\s*$/.test(rest ?? '') ? undefined : rest;
}
