// Both the monitor and `aep` append to the audit log, since some commands work on their own.
import { appendFile, constants, readFile, stat } from 'node:fs/promises';
import { join } from 'node:path';

import type { AuditEntry } from '@aepkit/model/api';
import { ignoreErrors, own, ownString } from '@aepkit/utils';
import { decodeTextFile, orMissing, renameWithRetries } from '@aepkit/utils/files';

/**
 * Rejections and guests' calls get their own files, so that a flood of either can't push out the
 * owner's changes.
 */
const LOGS = {
  owner: { file: 'audit.jsonl', outcome: 'done' },
  guests: { file: 'audit-guests.jsonl', outcome: 'done' },
  rejected: { file: 'audit-rejected.jsonl', outcome: 'rejected' },
} as const;
/** Never follows symlinks, since an agent can point `AEP_DATA` at a folder that it controls. */
const APPEND = {
  flag: constants.O_WRONLY | constants.O_APPEND | constants.O_CREAT | constants.O_NOFOLLOW,
  mode: 0o600,
};
const MAX_FILE_BYTES = 1_048_576;
const MAX_TEXT_CHARS = 300;
/** Entries of each log that {@link readAudit} returns. */
const MAX_READ = 100;

type AuditLog = (typeof LOGS)[keyof typeof LOGS];

export interface NewAuditEntry extends Omit<AuditEntry, 'at'> {
  /** Whether the caller lacks the `owner` scope. */
  readonly isGuest?: boolean;
}

/**
 * Appends a timestamped entry. File system errors, such as a missing folder, are passed through.
 */
export async function appendAudit(dataFolder: string, entry: NewAuditEntry): Promise<void> {
  const log = chooseLog(entry);
  const file = join(dataFolder, log.file);
  const stats = await orMissing(stat(file));
  if (stats !== undefined && stats.size >= MAX_FILE_BYTES) {
    // Carry a quiet caller's entries over, however often a noisy one forces a rotation.
    const recentEntries = await readLatest(dataFolder, log);
    await renameWithRetries(file, `${file}.old`);
    await appendFile(file, recentEntries.map(toLine).join(''), APPEND);
  }
  await appendFile(file, toLine({ ...entry, at: Date.now() }), APPEND);
}

function chooseLog({ outcome, isGuest = false }: NewAuditEntry): AuditLog {
  if (outcome === 'rejected') return LOGS.rejected;
  return isGuest ? LOGS.guests : LOGS.owner;
}

function toLine({ at, by, text }: Omit<AuditEntry, 'outcome'>): string {
  return `${JSON.stringify({ at, by, text: text.slice(0, MAX_TEXT_CHARS) })}\n`;
}

/** Returns up to 100 entries from each log, newest first. */
export async function readAudit(dataFolder: string): Promise<AuditEntry[]> {
  const logs = await Promise.all(Object.values(LOGS).map((log) => readLatest(dataFolder, log)));
  return logs
    .flat()
    .reverse()
    .sort((a, b) => b.at - a.at);
}

/** Returns the latest entries in order. If there are too many, the callers get equal shares. */
async function readLatest(dataFolder: string, { file, outcome }: AuditLog): Promise<AuditEntry[]> {
  // Latin-1 keeps every byte, so that each entry can be decoded on its own.
  const lines = ((await orMissing(readFile(join(dataFolder, file), 'latin1'))) ?? '').split('\n');
  const entries = lines.flatMap((line) => {
    // A full disk can truncate a line, leaving the next entry appended to it.
    const bytes = Buffer.from(line.slice(Math.max(0, line.lastIndexOf('{"at":'))), 'latin1');
    const json = ignoreErrors(() => decodeTextFile(bytes, file));
    if (json === undefined) {
      const time = /"at":(\d+),/.exec(bytes.toString('latin1'))?.[1];
      const text = `An entry in ${file} is damaged`;
      return time === undefined ? [] : { at: Number(time), outcome, by: 'unknown', text };
    }
    const parsed = ignoreErrors((): unknown => JSON.parse(json));
    const at = own(parsed, 'at');
    const by = ownString(parsed, 'by');
    const text = ownString(parsed, 'text');
    const isValid = typeof at === 'number' && by !== undefined && text !== undefined;
    return isValid ? { at, outcome, by, text } : [];
  });

  const ranked = [...Map.groupBy(entries, ({ by }) => by).values()]
    .flatMap((callerEntries) => callerEntries.reverse().map((entry, rank) => ({ entry, rank })))
    .sort((a, b) => a.rank - b.rank || b.entry.at - a.entry.at);
  const selection = new Set(ranked.slice(0, MAX_READ).map(({ entry }) => entry));
  return entries.filter((entry) => selection.has(entry));
}
