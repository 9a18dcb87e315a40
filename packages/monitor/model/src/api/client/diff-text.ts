// Formats changes as text, so the terminal, exports, the page and agents share the same wording.
import { formatCount } from '@aepkit/utils';

import { formatHunks, type Hunk } from '../../activity/index.js';
import type { ChangedFile, Diff } from '../routes/edits.js';

const NOTES: Readonly<Record<NonNullable<Diff['noDiff'] | Diff['caveat']>, string>> = {
  binary: 'This is a binary file.',
  'not-reported': "The agent didn't report the lines.",
  'secret-file': "This kind of file holds secrets, so its lines aren't stored.",
  overwritten: "The agent wrote the whole file, and didn't report what it replaced, if anything.",
  excerpt: 'The agent reported only this text, which may begin or end in the middle of a line.',
  'every-match': "The agent replaced every occurrence of this text. It's shown once.",
  dedented: 'The agent may have left out indentation that these lines share.',
  incomplete: 'Some lines are missing, because of a size limit or redaction.',
};

/** Shown above changes that have `mayMissShellEdits` set. */
export const SHELL_EDITS_NOTE = 'Changes made by shell commands may be missing.';

/** Explains why a diff has no lines, or how it differs from what Git would show. */
export function describeDiff({ noDiff, caveat }: Diff): string | undefined {
  const reason = noDiff ?? caveat;
  return reason === null ? undefined : NOTES[reason];
}

/** Explains why a file has several diffs, or returns undefined if it has a single net diff. */
export function describeSequence({ isNet, edits }: ChangedFile): string | undefined {
  return isNet || edits < 2
    ? undefined
    : `These ${edits} edits can't be combined exactly, so they're shown in order.`;
}

/** Counts the lines that were truncated from a diff. */
export function countMissingLines({ hunks, lines }: Diff): number {
  return lines - hunks.reduce((sum, hunk) => sum + hunk.lines.length, 0);
}

/**
 * Formats a changed file like `git diff`. Notes start with `#`, and a hunk with unknown line
 * numbers starts with a bare `@@`. The file mode is always 100644.
 */
export function formatChange(file: ChangedFile): string[] {
  const { change, name, oldName } = file;
  const a = quote(`a/${oldName ?? name ?? ''}`);
  const b = quote(`b/${name ?? ''}`);
  const hasLines = file.diffs.some(({ hunks }) => hunks.length > 0);
  const sides = [
    `--- ${change === 'added' ? '/dev/null' : a}`,
    `+++ ${change === 'deleted' ? '/dev/null' : b}`,
  ];
  const headings = {
    added: ['new file mode 100644'],
    deleted: ['deleted file mode 100644'],
    renamed: [`rename from ${quote(oldName ?? '')}`, `rename to ${quote(name ?? '')}`],
    modified: [],
  };
  return [
    `diff --git ${a} ${b}`,
    ...headings[change],
    ...(hasLines ? sides : []),
    ...toNote(describeSequence(file)),
    ...file.diffs.flatMap((diff, index) => [
      ...toNote(file.diffs.length > 1 ? `Edit ${index + 1}` : undefined),
      ...formatDiff(diff),
    ]),
  ];
}

function formatDiff(diff: Diff): string[] {
  const missing = countMissingLines(diff);
  const hunks = diff.hunks.map((hunk) => ({
    ...hunk,
    lines: hunk.lines.map((line) => line ?? ''),
  }));
  const formatHunk = (hunk: Hunk): string[] =>
    (hunk.oldStart ?? hunk.newStart) === null ? ['@@', ...hunk.lines] : formatHunks([hunk]);
  return [
    ...toNote(describeDiff(diff)),
    ...hunks.flatMap(formatHunk),
    ...toNote(missing > 0 ? `${formatCount(missing, 'more line')}.` : undefined),
  ];
}

function toNote(text: string | undefined): string[] {
  return text === undefined ? [] : [`# ${text}`];
}

/** A name with a line break could otherwise forge the lines of a diff. */
function quote(name: string): string {
  return /[\p{Cc}"]/u.test(name) ? JSON.stringify(name) : name;
}
