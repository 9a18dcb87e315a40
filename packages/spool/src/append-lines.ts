import { join } from 'node:path';

import { failure, SpoolError } from './errors.js';
import { errorCode } from './files.js';
import { BLOCK_BYTES, entryName, type Folder, MAX_SEQ, occupied, totalOf } from './folder.js';
import type { AppendOutcome, ResolvedSpoolOptions, SpoolLine } from './options.js';

/** Maximum size of a file in bytes. A single line may be larger. */
const ENTRY_BYTES = 262_144;
/** Maximum number of lines in a file. */
const ENTRY_LINES = 1000;

interface Run {
  readonly lines: readonly Buffer[];
  readonly bytes: number;
  readonly expendable: boolean;
}

/** Checks lines and encodes them for the disk. */
export function encodeLines(lines: readonly SpoolLine[], maxLineBytes: number): { readonly bytes: Buffer; readonly expendable: boolean }[] {
  return lines.map(({ text, expendable = false }) => {
    // A line must not be empty or contain a line break, because it would be read as none or as two.
    if (typeof text !== 'string' || text === '' || /[\n\r]/.test(text)) throw new SpoolError('invalid-line', 'a line must be a string that is not empty and has no line breaks');
    const bytes = Buffer.from(`${text}\n`, 'utf8');
    if (bytes.length - 1 > maxLineBytes) throw new SpoolError('line-too-long', `a line has ${bytes.length - 1} bytes, more than ${maxLineBytes}`);
    return { bytes, expendable };
  });
}

/**
 * Appends lines. Each run of lines of one kind is written to a draft and gets its place in the queue by one `rename`. So a process that dies leaves
 * whole runs or none, and no append waits for another.
 *
 * The place is one after the highest existing one. An append that ended before this one started is in the folder or has been delivered. Appends at
 * the same time may get the same number. Any order is right for those.
 */
export async function appendLines(folder: Folder, holder: string, lines: ReturnType<typeof encodeLines>): Promise<AppendOutcome> {
  const { path, maxBytes } = folder.options;
  const { entries } = await folder.list();
  const expendables = entries.filter(({ expendable }) => expendable);
  const outcome = { kept: 0, dropped: 0 };
  let seq = entries.at(-1)?.seq ?? 0;
  let freeBytes = maxBytes - totalOf(entries).bytes;
  try {
    for (const run of runsOf(lines)) {
      const fitting = cut(run, freeBytes + (run.expendable ? 0 : totalOf(expendables).bytes));
      outcome.dropped += run.lines.length - fitting.lines.length;
      if (fitting.lines.length === 0) continue;
      // A name with another digit would not be recognised, and its lines would be lost silently.
      if (seq >= MAX_SEQ) throw new SpoolError('unavailable', `${path}: there is no place after the last entry`);
      freeBytes -= occupied(fitting.bytes);
      while (freeBytes < 0) {
        const oldest = expendables.shift();
        if (oldest === undefined) break;
        freeBytes += occupied(oldest.bytes);
        if (await folder.remove(oldest.name)) outcome.dropped += totalOf([oldest]).lines;
      }
      await write(folder.options, holder, fitting, (seq += 1));
      outcome.kept += fitting.lines.length;
    }
  } finally {
    await folder.countDropped(outcome.dropped);
  }
  return outcome;
}

async function write({ path, fileSystem, fsync }: ResolvedSpoolOptions, holder: string, run: Run, seq: number): Promise<void> {
  const draft = join(path, `tmp-${holder}`);
  const { expendable, bytes } = run;
  const name = entryName({ seq, expendable, lines: run.lines.length, bytes });
  try {
    const file = await fileSystem.open(draft, 'w', 0o600);
    try {
      const buffer = Buffer.concat(run.lines, bytes);
      for (let at = 0; at < bytes; ) {
        const { bytesWritten } = await file.write(buffer, at, bytes - at);
        if (bytesWritten <= 0) throw new SpoolError('unavailable', `${path}: a write stored no bytes`);
        at += bytesWritten;
      }
      if (fsync) await file.sync();
    } finally {
      await file.close();
    }
    await fileSystem.rename(draft, join(path, name));
  } catch (error) {
    await fileSystem.unlink(draft).catch(() => undefined);
    throw errorCode(error) === 'ENOENT' ? error : failure(`cannot append to ${path}`, error);
  }
  if (!fsync) return;
  const folder = await fileSystem.open(path, 'r', 0);
  await folder.sync().finally(() => folder.close());
}

function* runsOf(lines: ReturnType<typeof encodeLines>): Generator<Run> {
  let run: Buffer[] = [];
  let bytes = 0;
  for (const [index, line] of lines.entries()) {
    run.push(line.bytes);
    bytes += line.bytes.length;
    const next = lines[index + 1];
    if (next?.expendable === line.expendable && run.length < ENTRY_LINES && bytes + next.bytes.length <= ENTRY_BYTES) continue;
    yield { lines: run, bytes, expendable: line.expendable };
    run = [];
    bytes = 0;
  }
}

/** Returns the first lines of a run, as many as there is room for. */
function cut(run: Run, room: number): Run {
  const whole = Math.floor(room / BLOCK_BYTES) * BLOCK_BYTES;
  const lines: Buffer[] = [];
  let bytes = 0;
  for (const line of run.lines) {
    if (bytes + line.length > whole) break;
    lines.push(line);
    bytes += line.length;
  }
  return { lines, bytes, expendable: run.expendable };
}
