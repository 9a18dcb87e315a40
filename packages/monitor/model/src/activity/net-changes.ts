// Defines a session's changed files and lines. Net counts need the text of earlier edits, which an
// activity has no room for, so Events only mark the counts as outdated and the store recounts
// before saving.
import { BoundedMap, groupBy } from '@aepkit/utils';

import type { Change, SessionActivity } from './activity.js';
import { compareMoments, coversFile } from './changed-files.js';
import { DiffReader, type DoneEdit, type Reading } from './diff-reader.js';
import { type FileHistory, groupByFile } from './file-histories.js';
import { type LineCounts, NO_COUNTS, sumLines } from './patches.js';
import { isWithin } from './paths.js';
import type { Call, Edit, Work } from './rows.js';

const MAX_CACHED_FILES = 20_000;
/** Files that `rm` removes beyond this stay among the changes. */
const MAX_REMOVED_PATHS = 1000;
/** A session with more edits is recounted only between turns. */
const MAX_LIVE_EDITS = 2000;
/**
 * Database commits wait for the count, so crafted edits must not be able to stall it. Further files
 * count as the sums of their edits.
 */
const MAX_EFFORT = 200_000_000;

const TEMPORARY = /^(?:\/private)?\/(?:tmp|var\/(?:tmp|folders))\/|\/AppData\/Local\/Temp\//;
/** Other hidden files, such as `~/.ssh/config`, are changes that a person wants to see. */
const AGENT_NOTES = /\/\.[^/]+\/(?:[^/]+\/){0,3}(?:plans|memory|memories|session-state|tmp)\//;
const HOME = /^(?:~|\/root|\/(?:home|Users)\/[^/]+)$/;

/** The properties of a call that decide what it has changed. */
export const CHANGE_COLUMNS = [
  'number',
  'turn',
  'tool',
  'outcome',
  'endedAt',
  'startEvent',
  'endEvent',
  'removed',
] as const;

/** A session's edits, and at least those of its calls that have `linesAdded` or `removed`. */
export interface ChangeRows {
  readonly edits: readonly Edit[];
  readonly calls: readonly Pick<Call, (typeof CHANGE_COLUMNS)[number]>[];
}

/** The net changes of a session or turn. */
export type ChangeCounts = Pick<Work, 'changedFiles' | keyof LineCounts>;

/** Whether a file is temporary, or holds an agent's plans or notes, and is outside the project. */
export function isScratch(activity: SessionActivity, path: string): boolean {
  const { project, worktree, folder, earlierFolders = [] } = activity;
  const name = path.replaceAll('\\', '/');
  if (folder === null || name.includes('/../')) return false;
  if (!TEMPORARY.test(name) && !AGENT_NOTES.test(name)) return false;
  const roots = [project, worktree, folder, ...earlierFolders];
  return !roots.some((root) => root && !HOME.test(root) && isWithin(unalias(path), unalias(root)));
}

/** On macOS, `/tmp` and `/var` are links into `/private`. */
function unalias(path: string): string {
  return path.replace(/^\/private(?=\/)/, '');
}

/** Returns the completed edits, in the order that their calls ended. */
export function listEdits({ edits, calls }: ChangeRows): DoneEdit[] {
  const byNumber = new Map(calls.map((call) => [call.number, call]));
  const completedEdits = edits.flatMap((edit) => {
    const call = byNumber.get(edit.call);
    if (call?.outcome !== 'completed') return [];
    const { turn, tool, startEvent, endEvent } = call;
    return { ...edit, turn, tool, startEvent, endEvent };
  });
  return completedEdits.sort((a, b) => compareMoments(a, b) || a.number - b.number);
}

/** Groups edits by file, without scratch files, or new ones that one of the calls removed again. */
export function listChangedFiles(
  activity: SessionActivity,
  edits: readonly DoneEdit[],
  calls: ChangeRows['calls'],
): FileHistory<DoneEdit>[] {
  const removals = calls
    .flatMap(({ removed, endedAt, number }) =>
      (removed?.split('\n') ?? []).map((path) => ({
        effect: 'remove' as const,
        paths: [path],
        time: endedAt ?? 0,
        call: number,
      })),
    )
    .sort((a, b) => a.call - b.call)
    .slice(0, MAX_REMOVED_PATHS);

  return groupByFile(edits).filter(({ path, oldPath, change, edits: fileEdits }) => {
    if (isScratch(activity, path) && isScratch(activity, oldPath ?? path)) return false;
    const last = fileEdits.at(-1);
    if (change !== 'added' || last === undefined) return true;
    return !removals.some(
      (removal) => compareMoments(removal, last) > 0 && coversFile(removal, path),
    );
  });
}

/** Marks the counts as outdated for the session, and for this turn and later ones. */
export function invalidateCounts({ ledger, edits }: SessionActivity, turn: number | null): void {
  if (edits > 0) ledger.uncountedFrom = Math.min(ledger.uncountedFrom ?? Infinity, turn ?? 0);
}

/** Calls {@link invalidateCounts} if the row is a call that edited or removed files. */
export function invalidateCountsForRow(activity: SessionActivity, { kind, row }: Change): void {
  if (kind !== 'call' || row.outcome === 'running') return;
  if ((row.linesAdded ?? row.removed) !== null) invalidateCounts(activity, row.turn);
}

/** Whether it's time for {@link ChangeCounter.count}. */
export function needsCount({ ledger, edits, recentTurns }: SessionActivity): boolean {
  const canWait = edits > MAX_LIVE_EDITS && recentTurns.at(-1)?.outcome === 'working';
  return ledger.uncountedFrom !== null && !canWait;
}

/** Counts the net changes of one store's sessions. It rereads only the files with new edits. */
export class ChangeCounter {
  /** Null for a file whose edits cancel out. */
  readonly #cache = new BoundedMap<LineCounts | null>(MAX_CACHED_FILES);

  /** Updates an activity's counts, and returns the new counts for its turns by `number`. */
  *count(activity: SessionActivity, rows: ChangeRows): Reading<Map<number, ChangeCounts>> {
    const { ledger, recentTurns } = activity;
    const reader = new DiffReader();
    const edits = listEdits(rows);
    const sessionFiles = listChangedFiles(activity, edits, rows.calls);
    Object.assign(activity, yield* this.#sum(activity, sessionFiles, reader));

    const turns = new Map<number, ChangeCounts>();
    const editsByTurn = groupBy(edits, ({ turn }) => turn);
    for (const [turn, calls] of groupBy(rows.calls, (call) => call.turn)) {
      if (turn === null || turn < (ledger.uncountedFrom ?? Infinity)) continue;
      const files = listChangedFiles(activity, editsByTurn.get(turn) ?? [], calls);
      turns.set(turn, yield* this.#sum(activity, files, reader));
    }
    for (const turn of recentTurns) Object.assign(turn, turns.get(turn.number));
    ledger.uncountedFrom = null;
    return turns;
  }

  *#sum(
    { source }: SessionActivity,
    files: readonly FileHistory<DoneEdit>[],
    reader: DiffReader,
  ): Reading<ChangeCounts> {
    const fileCounts: LineCounts[] = [];
    for (const file of files) {
      const counts = yield* this.#countFile(source, file, reader);
      if (counts !== null) fileCounts.push(counts);
    }
    return { changedFiles: fileCounts.length, ...sumLines(fileCounts) };
  }

  *#countFile(
    source: string,
    file: FileHistory<DoneEdit>,
    reader: DiffReader,
  ): Reading<LineCounts | null> {
    const { edits } = file;
    const sums = sumLines(edits);
    const hasLines = Boolean(sums.linesAdded) || Boolean(sums.linesRemoved);
    if (edits.length === 1 && !file.isMixed && hasLines) return sums;

    const ends = [edits[0], edits.at(-1)].map((edit) => [edit?.event, edit?.part]);
    const events = edits
      .flatMap(({ endEvent, diffEvent }) => [endEvent, diffEvent])
      .filter(Boolean);
    const key = JSON.stringify([source, ends, events.length, sums, file.change, file.isMixed]);
    if (!this.#cache.has(key)) {
      if (reader.effort > MAX_EFFORT) return NO_COUNTS;
      const net = yield* reader.combine(file);
      this.#cache.set(key, net && sumLines([net]));
    }
    return this.#cache.get(key) ?? null;
  }
}
