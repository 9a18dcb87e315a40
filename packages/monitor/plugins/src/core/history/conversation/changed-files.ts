import {
  type DiffForm,
  type DiffText,
  type Edit,
  type FileHistory,
  groupByFile,
  type Hunk,
  NO_COUNTS,
  shortenPaths,
  sumLines,
} from '@aepkit/model/activity';
import type { Diff, EditedFile } from '@aepkit/model/api';
import { cutText } from '@aepkit/utils';

const MAX_LINE_CHARS = 10_000;
/** A NUL or a cluster of invalid UTF-8 indicates a binary file. */
const BINARY = /\0|\uFFFD.?\uFFFD.?\uFFFD/;

const CAVEATS: Readonly<Partial<Record<DiffForm, Diff['caveat']>>> = {
  write: 'overwritten',
  replace: 'excerpt',
  excerpt: 'excerpt',
  'replace-all': 'every-match',
  dedented: 'dedented',
  cut: 'incomplete',
};

/** Groups edits by file, in order of first edit. */
export function sumByFile(edits: readonly Edit[], folder: string | null): EditedFile[] {
  const files = groupByFile(edits);
  // Edits that only create and delete a file still need a name.
  return (files.length > 0 ? files : groupByFile(edits.slice(-1))).map((file) =>
    sumFile(file, folder),
  );
}

export function sumFile(file: FileHistory<Edit>, folder: string | null): EditedFile {
  const { path, oldPath, change, edits } = file;
  const names = {
    name: shortenPaths(path, folder),
    oldName: oldPath && shortenPaths(oldPath, folder),
  };
  // A later edit can change the lines of an earlier one, so their counts don't add up.
  const counts = edits.length === 1 ? sumLines(edits) : NO_COUNTS;
  return { path, ...names, change, ...counts, edits: edits.length };
}

export function countChars({ hunks }: Pick<Diff, 'hunks'>): number {
  return hunks.flatMap(({ lines }) => lines).reduce((sum, line) => sum + (line?.length ?? 0), 0);
}

/** `maxLines` is shared across all the diffs. If it's 0, none are returned. */
export function viewDiffs(diffs: readonly DiffText[], maxLines: number): Diff[] {
  let remainingLines = maxLines;
  return (maxLines === 0 ? [] : diffs).map((diff) => {
    const view = viewDiff(diff, remainingLines);
    remainingLines = Math.max(0, remainingLines - view.lines);
    return view;
  });
}

export function viewDiff(diff: DiffText, maxLines: number): Diff {
  const allHunks = diff.hunks.map((hunk) =>
    diff.form.startsWith('replace') ? trimEnd(hunk) : hunk,
  );
  const lines = allHunks.flatMap((hunk) => hunk.lines);
  const noDiff = noDiffReason(diff.form, lines);
  if (noDiff !== null) return { hunks: [], lines: 0, noDiff, caveat: null, isRedacted: false };

  const hunks: Hunk[] = [];
  let remainingLines = maxLines;
  for (const hunk of allHunks) {
    const visibleLines = hunk.lines
      .slice(0, remainingLines)
      .map((line) => cutText(line, MAX_LINE_CHARS).toWellFormed());
    if (visibleLines.length > 0) hunks.push({ ...hunk, lines: visibleLines });
    remainingLines -= visibleLines.length;
  }
  const isRedacted = lines.some((line) => line.includes('[REDACTED:'));
  return { hunks, lines: lines.length, noDiff, caveat: CAVEATS[diff.form] ?? null, isRedacted };
}

function noDiffReason(form: DiffForm, lines: readonly string[]): Diff['noDiff'] {
  if (form === 'secret') return 'secret-file';
  if (form === 'unlisted') return 'not-reported';
  return lines.some((line) => BINARY.test(line)) ? 'binary' : null;
}

/** Drops the spurious empty context line that a replacement's trailing newline produces. */
function trimEnd(hunk: Hunk): Hunk {
  return hunk.lines.at(-1) === ' ' ? { ...hunk, lines: hunk.lines.slice(0, -1) } : hunk;
}
