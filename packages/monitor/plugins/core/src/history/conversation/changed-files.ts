// The net changes of a session, file by file.
import {
  combineDiffs,
  countLines,
  type DiffForm,
  type DiffText,
  type FileDiff,
  type FileHistory,
  findFileDiffs,
  groupByFile,
  type Hunk,
  isShellEdit,
  readSharedDiffs,
  shortenPaths,
  sumLines,
} from '@aepkit/activity';
import type { ChangedFile, Diff, EditedFile } from '@aepkit/api';
import type { StoredRow } from '@aepkit/history';
import { cutText } from '@aepkit/utils';
import { Slices } from '@aepkit/utils/slices';

import type { OpenSession } from './sessions.js';

/** Maximum length of a line of a diff. */
const MAX_LINE_CHARS = 10_000;
/** The edits of one file are combined only up to this many characters. */
const MAX_FILE_CHARS = 32_000_000;
/** Text files have neither U+0000 nor many bytes that are not UTF-8. */
const BINARY = /\0|\uFFFD.?\uFFFD.?\uFFFD/;

const NOT_REPORTED: DiffText = { form: 'unlisted', hunks: [] };
const CAVEATS: Readonly<Partial<Record<DiffForm, Diff['caveat']>>> = {
  write: 'overwritten',
  replace: 'excerpt',
  excerpt: 'excerpt',
  'replace-all': 'every-match',
  dedented: 'dedented',
  cut: 'incomplete',
};

type EditRow = StoredRow<'edits'>;

/** The part of a {@link ChangedFile} that only its diffs can tell. */
export type NetChange = Pick<
  ChangedFile,
  'linesAdded' | 'linesRemoved' | 'isNet' | 'byCommand' | 'diffs'
>;

/** Returns the files of some edits with their sums, in the order of their first edits. */
export function sumByFile(edits: readonly EditRow[], folder: string | null): EditedFile[] {
  const files = groupByFile(edits);
  // Edits that only create and delete a file still need a name.
  return (files.length > 0 ? files : groupByFile(edits.slice(-1))).map((file) =>
    sumFile(file, folder),
  );
}

/** Returns a file with the sums of its edits. */
export function sumFile(file: FileHistory<EditRow>, folder: string | null): EditedFile {
  const { path, oldPath, change, edits } = file;
  const names = {
    name: shortenPaths(path, folder),
    oldName: oldPath && shortenPaths(oldPath, folder),
  };
  return { path, ...names, change, ...sumLines(edits), edits: edits.length };
}

/** Reads the diffs of edits from their Events. */
export class DiffReader {
  readonly #session: OpenSession;
  readonly #slices = new Slices();
  /** One call can edit a thousand files, so its Events are read only once. */
  #last: { call: number; diffs: readonly FileDiff[]; byCommand: boolean } | undefined;

  constructor(session: OpenSession) {
    this.#session = session;
  }

  /** Returns the diff of an edit. It is `unlisted` if the caller may not read content. */
  async read(edit: EditRow): Promise<FileDiff & { readonly byCommand: boolean }> {
    await this.#slices.next();
    if (this.#last?.call !== edit.call) this.#last = await this.#readCall(edit);
    const { diffs, byCommand } = this.#last;
    const from = edit.movedFrom ?? undefined;
    return {
      ...(diffs[edit.part] ?? NOT_REPORTED),
      path: edit.path,
      change: edit.change,
      from,
      byCommand,
    };
  }

  async #readCall({ call, diffEvent }: EditRow) {
    if (diffEvent !== null) {
      return {
        call,
        diffs: readSharedDiffs(await this.#session.readData(diffEvent)),
        byCommand: false,
      };
    }
    const row = (await this.#session.readRows('calls', [call])).get(call);
    const { input, result } = (row && (await this.#session.readPayload(row))) ?? {};
    const tool = row?.tool ?? '';
    return { call, diffs: findFileDiffs(tool, input, result), byCommand: isShellEdit(tool, input) };
  }

  /** Returns the net change of a file, or null if it has ended up as it began. */
  async combine(file: FileHistory<EditRow>, maxLines: number): Promise<NetChange | null> {
    const diffs: (FileDiff & { readonly byCommand: boolean })[] = [];
    let chars = 0;
    for (const edit of file.edits) {
      const diff = await this.read(edit);
      chars += countChars(diff);
      diffs.push(chars > MAX_FILE_CHARS ? { ...diff, form: 'cut', hunks: [] } : diff);
    }

    const summary = {
      ...sumLines(file.edits),
      byCommand: diffs.some(({ byCommand }) => byCommand),
    };
    const net = file.isMixed ? undefined : combineDiffs(diffs);
    if (net === undefined) return { ...summary, isNet: false, diffs: viewDiffs(diffs, maxLines) };

    const isComplete = net.form === 'exact' || net.form === 'dedented';
    if (isComplete && net.hunks.length === 0 && file.change === 'modified') return null;
    // The counts of a single edit include lines that aren't stored.
    const counts = diffs.length === 1 ? {} : countLines(net.hunks);
    return { ...summary, ...counts, isNet: true, diffs: viewDiffs([net], maxLines) };
  }
}

/** Returns the size of the lines of a diff. */
export function countChars({ hunks }: Pick<Diff, 'hunks'>): number {
  return hunks.flatMap(({ lines }) => lines).reduce((sum, line) => sum + (line?.length ?? 0), 0);
}

/** The diffs share `maxLines`. With 0, there are none. */
function viewDiffs(diffs: readonly DiffText[], maxLines: number): Diff[] {
  let left = maxLines;
  return (maxLines === 0 ? [] : diffs).map((diff) => {
    const view = viewDiff(diff, left);
    left = Math.max(0, left - view.lines);
    return view;
  });
}

/** Returns a diff as the API has it. */
export function viewDiff(diff: DiffText, maxLines: number): Diff {
  const all = diff.hunks.map((hunk) => (diff.form.startsWith('replace') ? trimEnd(hunk) : hunk));
  const lines = all.flatMap((hunk) => hunk.lines);
  const noDiff = findNoDiff(diff.form, lines);
  if (noDiff !== null) return { hunks: [], lines: 0, noDiff, caveat: null, isRedacted: false };

  const hunks: Hunk[] = [];
  let left = maxLines;
  for (const hunk of all) {
    const shown = hunk.lines
      .slice(0, left)
      .map((line) => cutText(line, MAX_LINE_CHARS).toWellFormed());
    if (shown.length > 0) hunks.push({ ...hunk, lines: shown });
    left -= shown.length;
  }
  const isRedacted = lines.some((line) => line.includes('[REDACTED:'));
  return { hunks, lines: lines.length, noDiff, caveat: CAVEATS[diff.form] ?? null, isRedacted };
}

function findNoDiff(form: DiffForm, lines: readonly string[]): Diff['noDiff'] {
  if (form === 'secret') return 'secret-file';
  if (form === 'unlisted') return 'not-reported';
  return lines.some((line) => BINARY.test(line)) ? 'binary' : null;
}

/** What follows the last line feed of a replaced text isn't an empty line of the file. */
function trimEnd(hunk: Hunk): Hunk {
  return hunk.lines.at(-1) === ' ' ? { ...hunk, lines: hunk.lines.slice(0, -1) } : hunk;
}
