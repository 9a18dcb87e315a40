// Entry `@aepkit/plugin-core/audit-log`: the audit log's files. The collector and `aep` both
// append to them, because some commands work without a collector.
import { appendFile, readFile, stat } from 'node:fs/promises';
import { join } from 'node:path';

import type { AuditEntry } from '@aepkit/api';
import { ignoreErrors, own, ownString } from '@aepkit/utils';
import { orMissing, renameWithRetries } from '@aepkit/utils/files';

/** Rejections have their own file. Otherwise an attacker could push a change out of the log. */
const FILES = { done: 'audit.jsonl', rejected: 'audit-rejected.jsonl' } as const;
const MAX_FILE_BYTES = 1_048_576;
const MAX_TEXT_CHARS = 300;
/** Entries of each outcome that {@link readAudit} returns. */
const MAX_READ = 100;

/**
 * Adds an entry with the current time to the log in a data folder. Rejects with the error of the
 * file system, for example if the folder does not exist.
 */
export async function appendAudit(
  data: string,
  { outcome, by, text }: Omit<AuditEntry, 'at'>,
): Promise<void> {
  const file = join(data, FILES[outcome]);
  const stats = await orMissing(stat(file));
  if (stats !== undefined && stats.size >= MAX_FILE_BYTES) {
    await renameWithRetries(file, `${file}.old`);
  }

  const line = JSON.stringify({ at: Date.now(), by, text: text.slice(0, MAX_TEXT_CHARS) });
  await appendFile(file, `${line}\n`, { mode: 0o600 });
}

/** Returns the latest 100 changes and the latest 100 rejections, the newest first. */
export async function readAudit(data: string): Promise<AuditEntry[]> {
  const entries = [...(await readLatest(data, 'done')), ...(await readLatest(data, 'rejected'))];
  return entries.reverse().sort((a, b) => b.at - a.at);
}

async function readLatest(data: string, outcome: AuditEntry['outcome']): Promise<AuditEntry[]> {
  const file = join(data, FILES[outcome]);
  const read = async (path: string) => (await orMissing(readFile(path, 'utf8'))) ?? '';
  const lines = `${await read(`${file}.old`)}${await read(file)}`.trimEnd().split('\n');

  return lines.slice(-MAX_READ).flatMap((line) => {
    // A full disk can cut a line.
    const parsed = ignoreErrors((): unknown => JSON.parse(line));
    const at = own(parsed, 'at');
    const by = ownString(parsed, 'by');
    const text = ownString(parsed, 'text');
    const isWhole = typeof at === 'number' && by !== undefined && text !== undefined;
    return isWhole ? { at, outcome, by, text } : [];
  });
}
