// Erases one file at a time, by renaming a finished copy over it. So a crash leaves each file old
// or new, a backup that has it open reads the old one, and commits only wait for the rename.
import { readFile, rm, utimes, writeFile } from 'node:fs/promises';
import { join } from 'node:path';

import type { Erased, EraseOptions } from '@aepkit/hub';
import type { serial } from '@aepkit/utils';
import { orMissing, renameWithRetries, syncFile, syncFolder } from '@aepkit/utils/files';

import { type ErasedLines, eraseLines } from './erase-lines.js';
import { writeError } from './errors.js';
import type { Part } from './index-part.js';
import type { LogIndex } from './log-index.js';
import type { Segment } from './segment.js';
import type { Segments } from './segments.js';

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
  let events = 0;
  for (const segment of files) {
    stopping.throwIfAborted();
    const part = parts.get(segment);
    if (!(await mayHave(part, prefix))) continue;
    if (!dryRun && segments.isOpen(segment)) await writes(() => segments.close());
    const bytes = await orMissing(readFile(segment.path));
    if (bytes === undefined) continue;
    const erased = await eraseLines(bytes, prefix);
    events += erased.sessions.length;
    for (const session of erased.sessions) sessions.add(session);
    if (dryRun) continue;
    if (erased.shifts.length > 0) await replace(context, segment, erased);
    await part?.update();
  }
  // Even if nothing has changed, since an earlier call may have failed just before this.
  if (!dryRun) await syncFolder(segments.folder);
  return { events, sessions: sessions.size };
}

/** The index only rules out a file if it has all of its lines. */
async function mayHave(part: Part | undefined, prefix: string): Promise<boolean> {
  if (part === undefined || part.segment.isTorn) return true;
  return (await part.findUnder([prefix])).length > 0 || part.segment.isDamaged;
}

async function replace(
  { segments, writes }: Context,
  segment: Segment,
  { chunks, shifts }: ErasedLines,
): Promise<void> {
  const copy = join(segments.folder, COPY_NAME);
  async function swap(): Promise<void> {
    if (segment.isExpired) return;
    await renameWithRetries(copy, segment.path);
    await segment.revise(shifts);
    segments.reweigh();
  }

  try {
    await writeFile(copy, Buffer.concat(chunks), { mode: 0o600 });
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
