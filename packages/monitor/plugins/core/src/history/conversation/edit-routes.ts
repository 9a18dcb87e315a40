import { type FileDiff, findFileDiffs, type Hunk, shortenPaths } from '@aepkit/activity';
import { type Edit, ROUTES } from '@aepkit/api';
import type { AddRoute } from '@aepkit/api/server';
import type { HistoryReader, StoredRow } from '@aepkit/history';
import { Slices } from '@aepkit/utils/slices';

import { readAll } from '../read-rows.js';
import { requireContentRight } from '../views.js';
import { sumByFile, sumLines } from './changed-files.js';
import { findTurn } from './entries.js';
import type { SessionRows } from './session-rows.js';
import type { OpenSession, SessionOpener } from './sessions.js';

/** Maximum length of a line of a diff. */
const MAX_LINE_CHARS = 10_000;
/** A response ends with the edit at which its lines reach this many characters. */
const MAX_RESPONSE_CHARS = 4_000_000;
/** A response has the latest commits and pull requests, up to this many together. */
const MAX_COMMITS = 1000;
/** Text files have neither U+0000 nor many bytes that are not UTF-8. */
const BINARY = /\0|\uFFFD.?\uFFFD.?\uFFFD/;

/** A row with the turn of its call. */
type InTurn<Row> = Row & { readonly turn: number | null };

/** Adds the routes for the files that a session has changed. */
export function editRoutes(api: AddRoute, history: HistoryReader, open: SessionOpener): void {
  api(ROUTES['GET /api/sessions/{sessionId}/files'], async (input, caller) => {
    const { sessionId, turn, from, count } = input;
    const { rows, textState } = await open(sessionId, caller);
    const edits = listEdits(rows, turn);
    const files = sumByFile(edits, rows.activity.folder);
    // For a caller without the right to content, the order would say something about the names.
    if (textState === 'shown') files.sort((a, b) => ((a.name ?? '') < (b.name ?? '') ? -1 : 1));

    const made = inTurn(rows, await readAll(history, 'commits', { sessionId }), turn);
    const ofKind = (wanted: string) =>
      made.slice(-MAX_COMMITS).filter(({ kind }) => kind === wanted);
    return {
      total: files.length,
      ...sumLines(edits),
      files: files.slice(from, from + count),
      commits: ofKind('commit').map((row) => ({
        ...viewCommit(row),
        hash: row.ref,
        branch: row.branch,
      })),
      pullRequests: ofKind('pull-request').map((row) => ({ ...viewCommit(row), url: row.ref })),
      textState,
    };
  });

  api(ROUTES['GET /api/sessions/{sessionId}/edits'], async (input, caller) => {
    const { sessionId, path, call, number, from, count } = input;
    if (path !== undefined) requireContentRight(caller);
    const session = await open(sessionId, caller);
    const all = listEdits(session.rows, input.turn).filter(
      (edit) =>
        (path ?? edit.path) === edit.path &&
        (call ?? edit.call) === edit.call &&
        (number ?? edit.number) === edit.number,
    );
    const edits = await readEdits(session, all.slice(from, from + count), input.lines);
    return { total: all.length, edits };
  });
}

function viewCommit({ time, turn, call, title }: InTurn<StoredRow<'commits'>>) {
  return { time, turn, call, title };
}

/** Returns the edits that have happened, by time. */
function listEdits(rows: SessionRows, turn: number | undefined): InTurn<StoredRow<'edits'>>[] {
  const done = [...rows.edits.values()].filter(
    ({ call }) => rows.calls.get(call)?.outcome === 'completed',
  );
  return inTurn(rows, done, turn);
}

/** Returns the rows of one turn, or of all, by time. */
function inTurn<Row extends { readonly call: number; readonly time: number }>(
  { calls, turns }: SessionRows,
  rows: readonly Row[],
  wanted: number | undefined,
): InTurn<Row>[] {
  return rows
    .map((row) => {
      const turn = findTurn(turns, { turn: calls.get(row.call)?.turn ?? null, time: row.time });
      return { ...row, turn };
    })
    .filter(({ turn }) => wanted === undefined || turn === wanted)
    .sort((a, b) => a.time - b.time);
}

async function readEdits(
  session: OpenSession,
  rows: readonly InTurn<StoredRow<'edits'>>[],
  maxLines: number,
): Promise<Edit[]> {
  const calls = await session.readRows(
    'calls',
    rows.map(({ call }) => call),
  );
  const turns = await session.readRows(
    'turns',
    rows.flatMap(({ turn }) => turn ?? []),
  );
  const slices = new Slices();

  const edits: Edit[] = [];
  let chars = 0;
  for (const [number, ofCall] of Map.groupBy(rows, ({ call }) => call)) {
    const call = calls.get(number);
    const payload = call && (await session.readPayload(call));
    const diffs = findFileDiffs(call?.tool ?? '', payload?.input, payload?.result);
    for (const { sessionId: _sessionId, event: _event, part, ...row } of ofCall) {
      const diff = viewDiff(diffs[part], maxLines);
      const name = shortenPaths(row.path, session.rows.activity.folder);
      edits.push({ ...row, name, prompt: turns.get(row.turn ?? 0)?.prompt ?? null, ...diff });
      chars += diff.hunks.flatMap(({ lines }) => lines).join('').length;
      if (chars >= MAX_RESPONSE_CHARS) return edits;
    }
    await slices.next();
  }
  return edits;
}

function viewDiff(
  diff: FileDiff | undefined,
  maxLines: number,
): Pick<Edit, 'hunks' | 'lines' | 'noDiff'> {
  if (diff?.isSecret === true) return { hunks: [], lines: 0, noDiff: 'secret-file' };
  if (diff === undefined || diff.hunks.length === 0) {
    return { hunks: [], lines: 0, noDiff: 'not-reported' };
  }
  const lines = diff.hunks.flatMap((hunk) => hunk.lines);
  if (lines.some((line) => BINARY.test(line))) return { hunks: [], lines: 0, noDiff: 'binary' };

  const hunks: Hunk[] = [];
  let left = maxLines;
  for (const hunk of diff.hunks) {
    const shown = hunk.lines
      .slice(0, left)
      .map((line) => line.slice(0, MAX_LINE_CHARS).toWellFormed());
    if (shown.length > 0) hunks.push({ ...hunk, lines: shown });
    left -= shown.length;
  }
  return { hunks, lines: lines.length, noDiff: null };
}
