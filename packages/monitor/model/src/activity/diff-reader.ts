// Reads edits' diffs back from their Events. The history's writer has them at hand, while routes
// have to await them, so this code requests each Event with `yield` and works for both.
import type { AepEvent } from '@aepkit/envelope';

import { findFileDiffs, isShellEdit, readSharedDiffs } from './file-diffs.js';
import type { FileHistory } from './file-histories.js';
import { combineDiffs } from './net-diff.js';
import {
  countLines,
  type DiffText,
  type FileDiff,
  keepIfExact,
  type LineCounts,
  NO_COUNTS,
  sumLines,
} from './patches.js';
import { findInput, findResult } from './payloads.js';
import type { Call, Edit } from './rows.js';

/** How much Event JSON to read for one file's edits. */
const MAX_FILE_CHARS = 32_000_000;
/** Replaying a line takes about as long as parsing this many characters. */
const CHARS_PER_LINE = 50;

/** Work that needs stored Events. Run it with {@link readEvents} or {@link readEventsSync}. */
export type Reading<Result> = Generator<string, Result, string | undefined>;

/** Runs a {@link Reading}. `find` looks up the JSON of one of the session's Events by id. */
export async function readEvents<Result>(
  reading: Reading<Result>,
  find: (id: string) => Promise<string | undefined>,
): Promise<Result> {
  let step = reading.next();
  while (step.done !== true) step = reading.next(await find(step.value));
  return step.value;
}

/** {@link readEvents} for a synchronous store. */
export function readEventsSync<Result>(
  reading: Reading<Result>,
  find: (id: string) => string | undefined,
): Result {
  let step = reading.next();
  while (step.done !== true) step = reading.next(find(step.value));
  return step.value;
}

/** An edit whose call has completed. */
export type DoneEdit = Edit & Pick<Call, 'turn' | 'tool' | 'startEvent' | 'endEvent'>;

/** The combined effect of a file's edits. Unless `isNet`, it lists them separately. */
export interface NetChange extends LineCounts {
  readonly isNet: boolean;
  /** Whether a shell command made one of the edits. */
  readonly byCommand: boolean;
  readonly diffs: readonly DiffText[];
}

interface CallDiffs {
  readonly diffs: readonly FileDiff[];
  readonly byCommand: boolean;
  /** The size of the call's Events. */
  readonly chars: number;
}

type EditDiff = FileDiff & Omit<CallDiffs, 'diffs'>;

/** Reads and caches diffs. Use a new reader for each session, and after it changes. */
export class DiffReader {
  /** A measure of the work so far, in characters. */
  effort = 0;
  /** One call can edit a thousand files, so its Events are read only once. */
  readonly #calls = new Map<number, CallDiffs>();
  #cachedChars = 0;

  /** Returns the diff of an edit. It is `unlisted` if its Events are missing. */
  *read(edit: DoneEdit): Reading<EditDiff> {
    const { diffs, ...call } = this.#calls.get(edit.call) ?? (yield* this.#readCall(edit));
    const { path, change, movedFrom, part } = edit;
    const diff = diffs[part] ?? { form: 'unlisted', hunks: [] };
    return { ...diff, ...call, path, change, from: movedFrom ?? undefined };
  }

  /** Returns a file's net change, or null if its edits cancel out. */
  *combine({ edits, change, isMixed }: FileHistory<DoneEdit>): Reading<NetChange | null> {
    const diffs: EditDiff[] = [];
    let chars = 0;
    let lines = 0;
    for (const edit of edits) {
      const diff = chars > MAX_FILE_CHARS ? toTruncatedDiff(edit) : yield* this.read(edit);
      diffs.push(diff);
      chars += diff.chars;
      lines = diff.hunks.reduce(
        (max, hunk) => Math.max(max, (hunk.oldStart ?? 0) + hunk.lines.length),
        Math.max(lines, diff.linesBefore ?? 0),
      );
      this.effort += lines * CHARS_PER_LINE;
    }

    const byCommand = diffs.some((diff) => diff.byCommand);
    const net = isMixed ? undefined : combineDiffs(diffs);
    if (net === undefined) return { ...NO_COUNTS, byCommand, isNet: false, diffs };

    const isComplete = net.form === 'exact' || net.form === 'dedented';
    if (isComplete && net.hunks.length === 0 && change === 'modified') return null;
    // A single edit's own counts are better, since they include lines that aren't stored.
    const ownCounts = edits.length === 1 ? sumLines(edits) : NO_COUNTS;
    const counts =
      ownCounts.linesAdded === null ? keepIfExact(net.form, countLines(net.hunks)) : ownCounts;
    return { ...counts, byCommand, isNet: true, diffs: [net] };
  }

  *#readCall({ call, tool, diffEvent, startEvent, endEvent }: DoneEdit): Reading<CallDiffs> {
    const texts: string[] = [];
    for (const id of diffEvent === null ? [startEvent, endEvent] : [diffEvent]) {
      texts.push((id === null ? undefined : yield id) ?? '{}');
    }
    const [first, second] = texts.map((json) => (JSON.parse(json) as Partial<AepEvent>).data);
    const chars = texts.reduce((sum, { length }) => sum + length, 0);
    const input = findInput(first);
    const callDiffs =
      diffEvent === null
        ? {
            diffs: findFileDiffs(tool, input, findResult(second)),
            byCommand: isShellEdit(tool, input),
            chars,
          }
        : { diffs: readSharedDiffs(first), byCommand: false, chars };

    if (this.#cachedChars > MAX_FILE_CHARS) {
      this.#calls.clear();
      this.#cachedChars = 0;
    }
    this.#calls.set(call, callDiffs);
    this.#cachedChars += chars;
    this.effort += chars;
    return callDiffs;
  }
}

function toTruncatedDiff({ path, change }: Edit): EditDiff {
  return { path, change, form: 'cut', hunks: [], byCommand: false, chars: 0 };
}
