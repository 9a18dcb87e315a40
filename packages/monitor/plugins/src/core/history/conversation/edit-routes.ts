import { digest } from '@aepkit/envelope';
import type { HistoryReader, StoredRow } from '@aepkit/history';
import {
  DiffReader,
  type DoneEdit,
  type FileHistory,
  findToolAction,
  listChangedFiles,
  listEdits,
  type NetChange,
  shortenPaths,
  sumLines,
} from '@aepkit/model/activity';
import {
  type ChangedFile,
  type ChangedFiles,
  type Edit,
  ROUTES,
  type Routes,
} from '@aepkit/model/api';
import type { AddRoute, HandlerInput } from '@aepkit/model/api/server';
import { BoundedMap } from '@aepkit/utils';
import { RouteError } from '@aepkit/utils/http';

import { readAll } from '../read-rows.js';
import { requireContentAccess } from '../views.js';
import { countChars, sumFile, viewDiff, viewDiffs } from './changed-files.js';
import { findTurn } from './entries.js';
import type { SessionRows } from './session-rows.js';
import type { OpenSession, SessionOpener } from './sessions.js';

/** A response is cut short once its diffs reach this size. */
const MAX_RESPONSE_CHARS = 4_000_000;
/** The limit for commits and pull requests combined. The latest are kept. */
const MAX_COMMITS = 1000;
/** Number of files whose net line counts are cached. */
const MAX_CACHED_FILES = 20_000;

type InTurn<Row> = Row & { readonly turn: number | null };

type ChangesQuery = Omit<HandlerInput<Routes['GET /api/sessions/{sessionId}/files']>, 'sessionId'>;

type ChangesReader = (session: OpenSession, query: ChangesQuery) => Promise<ChangedFiles>;

/** Creates a caching reader for a session's net changes, which stops at `maxChars` of diffs. */
export function createChangesReader(
  history: HistoryReader,
  maxChars = MAX_RESPONSE_CHARS,
): ChangesReader {
  const cache: NetChangeCache = new BoundedMap(MAX_CACHED_FILES);

  return async (session, { turn, after, until, path, lines, from, count }) => {
    const { rows, textState } = session;
    const allEdits = listCompletedEdits(rows);
    const start = countUpTo(allEdits, after) ?? 0;
    const edits = allEdits
      .slice(start, countUpTo(allEdits, until))
      .filter((edit) => (turn ?? edit.turn) === edit.turn);
    const matchesPath = ({ file }: NetFile) =>
      path === undefined ||
      [file.path, file.name].some((each) => each?.normalize() === path.normalize());

    const calls = [...rows.calls.values()].filter((call) => (turn ?? call.turn) === call.turn);
    const netFiles = await combineFiles(
      session,
      listChangedFiles(rows.activity, edits, calls),
      cache,
    );
    const files = netFiles.filter(matchesPath);
    // Without content access, the sort order would leak information about the names.
    if (textState === 'shown') {
      files.sort((a, b) => ((a.file.name ?? '') < (b.file.name ?? '') ? -1 : 1));
    }

    const reportsShellEdits = netFiles.some(({ file }) => file.byCommand);
    const since = allEdits[start - 1]?.time ?? -Infinity;
    const isInScope = (row: InTurn<{ time: number }>) =>
      row.time >= since && (turn ?? row.turn) === row.turn;
    const gitResults = withTurns(
      rows,
      await readAll(history, 'commits', { sessionId: rows.sessionId }),
    ).filter(isInScope);
    const ofKind = (resultKind: string) =>
      gitResults.slice(-MAX_COMMITS).filter(({ kind }) => kind === resultKind);
    return {
      total: files.length,
      ...sumLines(files.map(({ file }) => file)),
      files: await addDiffs(session, files.slice(from, from + count), lines, maxChars),
      lastEdit: edits.at(-1)?.event ?? after ?? null,
      mayMissShellEdits: listCommands(rows)
        .filter(isInScope)
        .some(({ isCompleted }) => !(isCompleted && reportsShellEdits)),
      commits: ofKind('commit').map((row) => ({
        ...viewCommit(row),
        hash: row.ref,
        branch: row.branch,
      })),
      pullRequests: ofKind('pull-request').map((row) => ({ ...viewCommit(row), url: row.ref })),
      textState,
    };
  };
}

export function editRoutes(api: AddRoute, open: SessionOpener, readChanges: ChangesReader): void {
  api(ROUTES['GET /api/sessions/{sessionId}/files'], async (input, caller) => {
    if (input.path !== undefined) requireContentAccess(caller);
    return readChanges(await open(input.sessionId, caller), input);
  });

  api(ROUTES['GET /api/sessions/{sessionId}/edits'], async (input, caller) => {
    const { sessionId, call, from, count } = input;
    const session = await open(sessionId, caller);
    // A move is one edit here, though it has a row for each of its paths.
    const allEdits = listCompletedEdits(session.rows).filter(
      (edit, index, list) =>
        !(edit.change === 'deleted' && list[index + 1]?.movedFrom === edit.path) &&
        (call ?? edit.call) === edit.call,
    );
    const edits = await readEdits(session, allEdits.slice(from, from + count), input.lines);
    return { total: allEdits.length, edits };
  });
}

function viewCommit({ time, turn, call, title }: InTurn<StoredRow<'commits'>>) {
  return { time, turn, call, title };
}

function listCompletedEdits({ edits, calls }: SessionRows): DoneEdit[] {
  return listEdits({ edits: [...edits.values()], calls: [...calls.values()] });
}

/** Returns the commands that have run. One that fails can change files, but never reports it. */
function listCommands(rows: SessionRows): InTurn<{ time: number; isCompleted: boolean }>[] {
  const commands = [...rows.calls.values()].filter(
    ({ tool, outcome }) => outcome !== 'denied' && findToolAction(tool) === 'command',
  );
  return withTurns(
    rows,
    commands.map(({ number, startedAt, outcome }) => ({
      call: number,
      time: startedAt,
      isCompleted: outcome === 'completed',
    })),
  );
}

/** Adds each row's turn, and sorts by time. */
function withTurns<Row extends { readonly call: number; readonly time: number }>(
  { calls, turns }: SessionRows,
  rows: readonly Row[],
): InTurn<Row>[] {
  return rows
    .map((row) => {
      const turn = findTurn(turns, { turn: calls.get(row.call)?.turn ?? null, time: row.time });
      return { ...row, turn };
    })
    .sort((a, b) => a.time - b.time || a.call - b.call);
}

/** Edits are identified by Event id, because a rebuild can renumber rows. */
function countUpTo(edits: readonly DoneEdit[], last: string | undefined): number | undefined {
  if (last === undefined) return undefined;
  const index = edits.findLastIndex(({ event }) => event === last);
  if (index >= 0) return index + 1;
  throw new RouteError(
    404,
    'unknown-edit',
    'this session has no such edit. Load its changes again',
  );
}

/** A file's net change, without its diffs. */
interface NetFile {
  readonly file: ChangedFile;
  readonly history: FileHistory<DoneEdit>;
}

/** Net changes without diffs, keyed by a digest of the file's edits. Null if they cancel out. */
type NetChangeCache = BoundedMap<(Omit<NetChange, 'diffs'> & { diffs: [] }) | null>;

/** The page asks again after every Event, so only files with new edits are read and combined. */
async function combineFiles(
  session: OpenSession,
  histories: readonly FileHistory<DoneEdit>[],
  cache: NetChangeCache,
): Promise<NetFile[]> {
  const reader = new DiffReader();
  const { activity } = session.rows;
  const files: NetFile[] = [];
  for (const history of histories) {
    const key = digest(JSON.stringify(history));
    if (!cache.has(key)) {
      const change = await session.readDiffs(reader.combine(history), 'counts');
      cache.set(key, change && { ...change, diffs: [] });
    }
    const net = cache.get(key) ?? null;
    if (net === null) continue;
    files.push({ history, file: { ...sumFile(history, activity.folder), ...net } });
  }
  return files;
}

async function addDiffs(
  session: OpenSession,
  netFiles: readonly NetFile[],
  maxLines: number,
  maxChars: number,
): Promise<ChangedFile[]> {
  if (maxLines === 0) return netFiles.map(({ file }) => file);
  const reader = new DiffReader();
  const files: ChangedFile[] = [];
  let chars = 0;
  for (const { file, history } of netFiles) {
    const change = await session.readDiffs(reader.combine(history), 'lines');
    const diffs = viewDiffs(change?.diffs ?? [], maxLines);
    files.push({ ...file, diffs });
    chars += diffs.reduce((sum, diff) => sum + countChars(diff), 0);
    if (chars >= maxChars) break;
  }
  return files;
}

async function readEdits(
  session: OpenSession,
  rows: readonly DoneEdit[],
  maxLines: number,
): Promise<Edit[]> {
  const { folder } = session.rows.activity;
  const reader = new DiffReader();

  const edits: Edit[] = [];
  let chars = 0;
  for (const row of rows) {
    const { number, path, movedFrom, linesAdded, linesRemoved } = row;
    const diff = viewDiff(await session.readDiffs(reader.read(row), 'lines'), maxLines);
    edits.push({
      number,
      path,
      linesAdded,
      linesRemoved,
      name: shortenPaths(path, folder),
      oldName: movedFrom && shortenPaths(movedFrom, folder),
      change: movedFrom === null ? row.change : 'renamed',
      ...diff,
    });
    chars += countChars(diff);
    if (chars >= MAX_RESPONSE_CHARS) break;
  }
  return edits;
}
