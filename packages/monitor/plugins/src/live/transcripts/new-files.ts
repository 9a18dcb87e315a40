// Decides which transcripts an import has to read.
import { type Transcript, TRANSCRIPT_FORMATS, transcriptLines } from '@aepkit/agents/transcripts';
import { captureRank } from '@aepkit/envelope/internal';
import type { FoundTranscripts } from '@aepkit/model/api';

import type { Checkpoint } from './checkpoint.js';
import type { ImportedFiles, ImportQuery, Reading } from './imported-files.js';
import { scan } from './read-tasks.js';

/** The agents whose transcripts can be imported. */
export const IMPORTABLE: readonly string[] = [...TRANSCRIPT_FORMATS.keys()];

/** A file that hasn't changed for this long is considered finished. */
const QUIET_MS = 300_000;
/**
 * How many of the oldest files are opened to find the earliest session. Modification times aren't
 * enough, because copying a file resets them.
 */
const DATED_FILES = 200;
/** How far into a transcript to look for its first step. */
const START_BYTES = 1024 ** 2;
/** Files this large get a cooldown, proportional to how long they took to read. */
const LARGE_BYTES = 1e6;
const COOLDOWN_FACTOR = 25;
/** How long a background sync waits before retrying an unreadable file. */
const RETRY_MS = 600_000;

/** Returns whether the agent had finished writing a transcript at the given time. */
export function isQuiet({ modifiedAt }: Transcript, at: number): boolean {
  return at - modifiedAt > QUIET_MS;
}

/** Returns whether a manual import can skip a file. */
export function isComplete(readings: readonly Reading[], query: ImportQuery): boolean {
  return readings.some((reading) => reading.state === 'done' && isCurrent(reading, query));
}

/** Returns whether a background sync can skip a file for now. */
export function isSynced(readings: readonly Reading[], file: Transcript, now: number): boolean {
  return readings.some(({ state, isOutdated, endedAt, ms }) => {
    if (state === 'hooked' || now - endedAt < cooldownMs(file, ms)) return true;
    // The error may have been transient, such as a busy database.
    if (state === 'unreadable' && now - endedAt > RETRY_MS) return false;
    return !isOutdated && (state !== 'recent' || !isQuiet(file, now));
  });
}

/**
 * Even with a checkpoint, readers start from the first line, so large files are read less often.
 */
function cooldownMs({ bytes }: Transcript, readingMs: number): number {
  return bytes < LARGE_BYTES ? -Infinity : COOLDOWN_FACTOR * readingMs;
}

/** Returns the checkpoint that an import can resume from, if those lines are unchanged. */
export function findCheckpoint(
  readings: readonly Reading[],
  { capture }: ImportQuery,
): Checkpoint | undefined {
  // Backfilling text has to revisit the stored Events.
  if (capture !== undefined) return undefined;
  return readings.find(({ checkpoint }) => checkpoint !== undefined)?.checkpoint;
}

/** Summarizes what an import would read for one agent. */
export async function describeTranscripts(
  agent: string,
  query: ImportQuery,
  imported: ImportedFiles,
): Promise<FoundTranscripts> {
  const now = Date.now();
  const { files } = await scan([agent], query.since);
  const newFiles = files.filter((file) => {
    // An orphan is read again but doesn't count as new, because it belongs to another project or to
    // a session without any turns.
    const settledStates = isQuiet(file, now) ? ['done', 'orphan'] : ['done', 'orphan', 'recent'];
    const readings = imported.findReadings(file, query.project);
    return !readings.some(
      (reading) => settledStates.includes(reading.state) && isCurrent(reading, query),
    );
  });

  let since: number | null = null;
  for (const file of files.slice(-DATED_FILES)) {
    const start = await readStartTime(file).catch(() => file.modifiedAt);
    since = Math.min(since ?? Infinity, start);
  }
  return {
    agent,
    files: files.length,
    bytes: sumBytes(files),
    since,
    newFiles: newFiles.length,
    recentFiles: files.filter((file) => !isQuiet(file, now)).length,
  };
}

export function sumBytes(files: readonly Transcript[]): number {
  return files.reduce((sum, { bytes }) => sum + bytes, 0);
}

/** Returns whether the file is unchanged, and was read at the query's capture level or higher. */
function isCurrent({ isOutdated, capture = 'none' }: Reading, query: ImportQuery): boolean {
  return !isOutdated && captureRank(capture) >= captureRank(query.capture ?? 'none');
}

/** Returns the time of a transcript's first step, falling back to its modification time. */
async function readStartTime(file: Transcript): Promise<number> {
  const format = await TRANSCRIPT_FORMATS.get(file.agent)?.();
  // Documents are parsed in one go, which would block hook calls on this thread.
  if (format?.documentsToLines !== undefined && file.bytes > START_BYTES) return file.modifiedAt;
  const reader = format?.createReader(file.path);
  for await (const { lines, end, reached = end } of transcriptLines(file)) {
    for (const line of lines) {
      const first = reader?.read(line)?.find(({ time }) => time > 0);
      if (first !== undefined) return first.time;
    }
    if (reached > START_BYTES) break;
  }
  return file.modifiedAt;
}
