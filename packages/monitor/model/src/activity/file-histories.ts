// Follows files through their edits, across moves.
import { groupBy } from '@aepkit/utils';

import type { Edit } from './rows.js';

type FileEdit = Pick<Edit, 'path' | 'change' | 'movedFrom'>;

/** The overall effect of a series of edits on one file. */
export interface FileHistory<Row> {
  /** Its final path or, for a deleted file, its original one. */
  readonly path: string;
  /** Its original path, if it was `renamed`. */
  readonly oldPath: string | null;
  readonly change: 'added' | 'modified' | 'deleted' | 'renamed';
  /** In order. A move has two rows, but only the second is included. */
  readonly edits: readonly Row[];
  /** Whether different files had this path, so that the edits can't be combined. */
  readonly isMixed: boolean;
}

interface Track<Row> {
  /** Null if the edits created the file. */
  readonly first: string | null;
  /** Null while it is deleted. */
  path: string | null;
  readonly edits: Row[];
}

/**
 * Groups edits by file, ordered by each file's first edit. Files that were created and then deleted
 * are omitted, and no two results have the same `path`.
 *
 * @param edits in chronological order
 */
export function groupByFile<Row extends FileEdit>(edits: readonly Row[]): FileHistory<Row>[] {
  const histories = trackFiles(edits).flatMap(toHistory);
  const order = new Map(edits.map((edit, index) => [edit, index]));
  return [...groupBy(histories, ({ path }) => path)].flatMap(([path, group]) => {
    if (group.length === 1) return group;
    const mergedEdits = group.flatMap((history) => history.edits);
    mergedEdits.sort((a, b) => (order.get(a) ?? 0) - (order.get(b) ?? 0));
    const oldPath = group.find((history) => history.oldPath !== null)?.oldPath ?? null;
    const change = oldPath === null ? 'modified' : 'renamed';
    return { path, oldPath, change, edits: mergedEdits, isMixed: true };
  });
}

function trackFiles<Row extends FileEdit>(edits: readonly Row[]): Track<Row>[] {
  const tracks: Track<Row>[] = [];
  const byPath = new Map<string, Track<Row>>();

  for (const [index, edit] of edits.entries()) {
    if (isMovedAway(edit, edits[index + 1])) continue;

    const source = edit.movedFrom ?? edit.path;
    const isNew = edit.change === 'added' && edit.movedFrom === null;
    const track = byPath.get(source) ?? { first: isNew ? null : source, path: source, edits: [] };
    if (track.edits.length === 0) tracks.push(track);
    track.edits.push(edit);
    byPath.delete(source);

    const overwritten = byPath.get(edit.path);
    if (overwritten !== undefined) overwritten.path = null;
    track.path = edit.change === 'deleted' ? null : edit.path;
    // Keep a deleted file at its original path, where a new file would be its next version.
    const lookupPath = track.path ?? track.first;
    if (lookupPath !== null && (track.path !== null || !byPath.has(lookupPath))) {
      byPath.set(lookupPath, track);
    }
  }
  return tracks;
}

function isMovedAway({ change, path }: FileEdit, next: FileEdit | undefined): boolean {
  return change === 'deleted' && next?.movedFrom === path;
}

function toHistory<Row extends FileEdit>({ first, path, edits }: Track<Row>): FileHistory<Row>[] {
  const file = { oldPath: null, edits, isMixed: false };
  if (first === null) return path === null ? [] : [{ ...file, path, change: 'added' }];
  if (path === null) {
    // If a move has overwritten the file, no edit says what became of its lines.
    return [
      { ...file, path: first, change: 'deleted', isMixed: edits.at(-1)?.change !== 'deleted' },
    ];
  }
  if (path === first) return [{ ...file, path, change: 'modified' }];
  return [{ ...file, path, oldPath: first, change: 'renamed' }];
}
