// Edits an agent's settings file in a way that can be undone byte for byte.
import { rm } from 'node:fs/promises';
import { join } from 'node:path';

import { withFilePath } from './errors.js';
import {
  backUp,
  type InstallRecord,
  readRecord,
  RECORD_FILE,
  recordFolder,
  writeRecordFile,
} from './install-record.js';
import { removeFolders } from './installation/index.js';
import { readSettings, replaceSettings, type SettingsChange } from './settings-file.js';

/** A change to a settings file. `after` equals `before` if there's nothing to do. */
export interface HookChange extends Omit<SettingsChange, 'mode'> {
  readonly file: string;
  /** The path of a copy made before the change. */
  readonly backup?: string | undefined;
}

/** A settings file, and how to recognize aepkit's entries in it. */
export interface SettingsTarget {
  readonly agent: string;
  readonly file: string;
  /** The project folder, or undefined for user settings. */
  readonly project?: string | undefined;
  readonly hasEntries: (text: string) => boolean;
  /**
   * Removes our entries from a file that's been edited since we added them. `earlier` is its text
   * before installation. Return undefined to delete the file.
   */
  readonly stripEntries: (text: string, earlier: string) => string | undefined;
  /** Removes rules that were added without a record, so that the original lacks them too. */
  readonly stripRules?: (text: string) => string;
}

/**
 * Computes a file's new text from its `current` text and its `original`, without our entries. In
 * all three, undefined means that there's no file.
 */
type SettingsEdit = (
  current: string | undefined,
  original: string | undefined,
) => string | undefined;

/** Backs up a settings file, applies an edit, and records how to undo it. */
export async function changeSettings(
  target: SettingsTarget,
  { dryRun }: { readonly dryRun?: boolean | undefined },
  edit: SettingsEdit,
): Promise<HookChange> {
  const { agent, file, project } = target;
  const backupFolder = recordFolder(agent, file);
  try {
    const before = await readSettings(file);
    const record = readRecord(backupFolder);
    const withoutRules = before && (target.stripRules?.(before) ?? before);
    const original = recoverOriginal(target, withoutRules, record);
    const after = edit(before, original);
    if (dryRun === true || after === before) return { file, before, after };

    const backup = await backUp(backupFolder, file, before);
    const mode = project === undefined ? 0o600 : 0o644;
    const createdFolder = await replaceSettings(file, { before, after, mode });
    // The outermost folder that was created for the file, now or by an earlier installation.
    const folder = createdFolder ?? record?.folder;
    if (after === undefined && folder !== undefined) await removeFolders(file, folder);

    if (after === original) {
      await rm(join(backupFolder, RECORD_FILE), { force: true });
    } else {
      const newRecord = { before: original ?? null, after, folder, project };
      await writeRecordFile(backupFolder, RECORD_FILE, JSON.stringify(newRecord));
    }
    return { file, before, after, backup };
  } catch (error) {
    throw withFilePath(error, file);
  }
}

/** Returns a file's text without our entries, or undefined if it only exists to hold them. */
function recoverOriginal(
  { hasEntries, stripEntries }: SettingsTarget,
  text: string | undefined,
  record: InstallRecord | undefined,
): string | undefined {
  if (text === undefined || !hasEntries(text)) return text;
  if (record?.after === text) return record.before ?? undefined;
  const remainingText = stripEntries(text, record?.before ?? '');
  return record?.before === null && /^\s*(?:\{\s*\}\s*)?$/.test(remainingText ?? '')
    ? undefined
    : remainingText;
}
