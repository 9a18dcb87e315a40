// Erases one file at a time, by renaming a finished copy over it. So a crash leaves each file old
// or new, a backup that has it open reads the old one, and commits only wait for the rename.
import { rm, utimes, writeFile } from 'node:fs/promises';
import { join } from 'node:path';

import type { Erased, EraseOptions } from '@aepkit/hub';
import type { serial } from '@aepkit/utils';
import { orMissing, renameWithRetries, syncFile, syncFolder } from '@aepkit/utils/files';

import { eraseLines, type Listed } from './erase-lines.js';
import { writeError } from './errors.js';
import type { Entry } from './index-file.js';
import { EVENT_KEY_START, type Part } from './index-part.js';
import type { LogIndex } from './log-index.js';
import type { Shift } from './revisions.js';
import type { Segment } from './segment.js';
import type { Segments } from './segments.js';
import { Space } from './space.js';

/** `aep tail` would take a name that starts like a log file's for a rotated log. */
export const COPY_NAME = 'erasure.tmp';

interface Context {
  readonly segments: Segments;
  readonly index: LogIndex;
  /** Keeps a task apart from commits and retention. */
  readonly writes: ReturnType<typeof serial>;
  /** Its reason is the error to reject with. */
  readonly stopping: AbortSignal;
}

/** Implements `EventLog.erase`. Calls must not overlap. */
export async function erase(
  context: Context,
  prefix: string,
  { dryRun = false }: EraseOptions = {},
): Promise<Erased> {
  const { segments, index, writes, stopping } = context;
  stopping.throwIfAborted();
  const files = await writes(() => segments.listFiles());
  const parts = new Map(index.parts.map((part) => [part.segment, part]));
  const sessions = new Set<string>();
  const input = new Space();
  const output = new Space();
  let events = 0;
  for (const segment of files) {
    stopping.throwIfAborted();
    const part = parts.get(segment);
    const wasOpen = segments.isOpen(segment);
    let listed = await findListed(context, part, prefix);
    if (listed?.own.size === 0) continue;
    if (!dryRun && wasOpen) {
      await writes(() => segments.close());
      // Commits may have added to it meanwhile.
      listed = await findListed(context, part, prefix);
    }
    const bytes = await orMissing(input.read(segment.path));
    if (bytes === undefined) continue;
    const erased = await eraseLines(bytes, prefix, listed);
    events += erased.sessions.length;
    for (const session of erased.sessions) sessions.add(session);
    if (dryRun) continue;
    const { chunks, shifts, isAsListed } = erased;
    if (shifts.length > 0) await replace(context, segment, output.join(chunks), shifts);
    await part?.update(isAsListed);
  }
  // Even if nothing has changed, since an earlier call may have failed just before this.
  if (!dryRun) await syncFolder(segments.folder);
  return { events, sessions: sessions.size };
}

/** Returns undefined if the index may lack some of the file's lines. */
async function findListed(
  { segments, writes }: Context,
  part: Part | undefined,
  prefix: string,
): Promise<Listed | undefined> {
  if (part?.isCurrent !== true) return undefined;
  const { segment } = part;
  const toStarts = (entries: Entry[]) =>
    new Set(entries.flatMap((entry) => Array.from(part.rowsOf(entry), (row) => row.position)));
  const own = toStarts(await part.findUnder([prefix]));
  const unpositioned = toStarts(own.size === 0 ? [] : await part.findStarting([EVENT_KEY_START]));
  const isEdited = () => segments.isEdited(segment);
  if (await (segments.isOpen(segment) ? writes(isEdited) : isEdited())) return undefined;
  return segment.isTorn || segment.isDamaged ? undefined : { own, unpositioned };
}

async function replace(
  { segments, writes }: Context,
  segment: Segment,
  content: Buffer,
  shifts: readonly Shift[],
): Promise<void> {
  const copy = join(segments.folder, COPY_NAME);
  async function swap(): Promise<void> {
    if (segment.isExpired) return;
    await renameWithRetries(copy, segment.path);
    await segment.revise(shifts);
    segments.reweigh();
  }

  try {
    await writeFile(copy, content, { mode: 0o600 });
    // Retention dates a file without a marker by its modification time.
    const time = new Date(segment.modifiedAt);
    if (segment.blocks.length === 0) await utimes(copy, time, time);
    await syncFile(copy);
    await writes(() => segment.revisions.whileUnread(swap));
  } catch (error) {
    throw writeError(error);
  } finally {
    await rm(copy, { force: true });
  }
}
