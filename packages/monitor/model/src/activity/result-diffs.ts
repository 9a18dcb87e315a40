// Reads diffs from the results of Claude Code, Gemini CLI and Qwen Code. This can't live in their
// adapters, because `full` and older histories store those results unchanged.
import type { JsonValue } from '@aepkit/envelope';
import { elementsOf, groupBy, ownString } from '@aepkit/utils';

import { memberAt, numberAt } from './activity.js';
import {
  compareFiles,
  countLines,
  type DiffText,
  type FileDiff,
  type Hunk,
  moveFile,
  NO_NEWLINE,
  parseUnifiedDiff,
  readLines,
  REDACTED,
  splitFile,
} from './patches.js';
import { TRUNCATION_MARKER } from './truncation.js';

/** The limit on files per call, and on replacements per file. */
export const MAX_PARTS = 1000;
/**
 * The field in a command's result that lists the files it changed. Claude Code omits it if the
 * command fails. It can include what another process changed meanwhile, and has only the names of
 * files with large changes.
 */
export const SHELL_DIFF = 'bashEditDiff';

type ResultDiff = Pick<FileDiff, 'form' | 'hunks' | 'linesBefore'>;

export function findResultDiff(result: JsonValue | undefined): ResultDiff | undefined {
  const display = memberAt(result, 'returnDisplay');
  const fileDiff = ownString(display, 'fileDiff');
  if (fileDiff !== undefined) {
    // Qwen Code shortens a large diff for its transcript, or puts a notice in its place.
    if (memberAt(display, 'truncatedForSession') === true) return undefined;
    // Some versions omit whitespace changes from their diff, so prefer the file contents.
    const before = readFileContent(display, 'originalContent');
    return preferFiles(parseUnifiedDiff(fileDiff), before, readFileContent(display, 'newContent'));
  }

  const content = readFileContent(result, 'content');
  if (memberAt(result, 'type') === 'create' && content !== undefined) {
    return { form: 'exact', hunks: compareFiles('', content) };
  }

  const before = readFileContent(result, 'originalFile');
  const patch = readHunks(memberAt(result, 'structuredPatch'));
  if (before === undefined) return patch.hunks.length === 0 ? undefined : patch;
  // Claude Code's diff has spaces in place of leading tabs.
  const after = content ?? applyReplacement(before, result);
  const isConfirmed = after !== undefined && agreesWith(patch.hunks, before, after);
  return preferFiles(patch, before, isConfirmed ? after : undefined);
}

/** Returns a file's contents from a result, unless they were truncated or redacted. */
function readFileContent(result: JsonValue | undefined, name: string): string | undefined {
  const text = ownString(result, name);
  const hasGap = [REDACTED, TRUNCATION_MARKER].some((marker) => text?.includes(marker) === true);
  return hasGap || text?.endsWith('…') === true ? undefined : text;
}

function preferFiles(reported: DiffText, before?: string, after?: string): ResultDiff {
  if (before === undefined) return reported;
  const linesBefore = splitFile(before).length;
  if (after === undefined) return { ...reported, linesBefore };
  const hunks = compareFiles(before, after);
  // With very many changes, our own comparison gives up and replaces every line.
  const { linesRemoved } = countLines(hunks);
  const isCoarse = linesRemoved === linesBefore && reported.hunks.length > 1;
  return isCoarse ? { ...reported, linesBefore } : { form: 'exact', hunks, linesBefore };
}

function applyReplacement(file: string, result: JsonValue | undefined): string | undefined {
  const from = ownString(result, 'oldString');
  const to = ownString(result, 'newString');
  if (from === undefined || from === '' || to === undefined) return undefined;
  // Removing the rest of a line also removes its line ending.
  const text = to === '' && !from.endsWith('\n') && file.includes(`${from}\n`) ? `${from}\n` : from;
  if (memberAt(result, 'replaceAll') !== true) return file.replace(text, () => to);
  const parts = file.split(text);
  return parts.length > MAX_PARTS ? undefined : parts.join(to);
}

/** Returns whether the hunks produce `after`, ignoring indentation. */
function agreesWith(hunks: readonly Hunk[], before: string, after: string): boolean {
  const lines = splitFile(after);
  const { linesAdded, linesRemoved } = countLines(hunks);
  if (splitFile(before).length + linesAdded - linesRemoved !== lines.length) return false;
  return hunks.every((hunk) =>
    readLines(hunk)
      .filter((line) => !line.startsWith('-'))
      .every((line, at) => line.slice(1).trim() === lines[(hunk.newStart ?? 1) - 1 + at]?.trim()),
  );
}

/** Claude Code diffs the worktree around a command. For large changes, it only lists the file. */
export function findShellDiffs(result: JsonValue | undefined): readonly FileDiff[] {
  const list = (name: string): readonly JsonValue[] =>
    elementsOf(memberAt(result, SHELL_DIFF, name)).slice(0, MAX_PARTS);
  const files = new Map(list('files').map((file) => [memberAt(file, 'filePath'), file]));
  const created = new Set(list('createdFiles'));
  const deleted = new Set(list('deletedFiles'));

  const paths = [...new Set([...files.keys(), ...list('changedFiles')])].slice(0, MAX_PARTS);
  const diffs = paths.flatMap((path): FileDiff[] => {
    if (typeof path !== 'string' || path === '') return [];
    const file = files.get(path);
    const text = readHunks(memberAt(file, 'hunks'));
    if (deleted.has(path) || memberAt(file, 'deleted') === true) {
      return [{ path, change: 'deleted', ...text }];
    }
    const isNew = created.has(path) || memberAt(file, 'created') === true;
    return [{ path, change: isNew ? 'added' : 'modified', ...text }];
  });
  return detectMoves(diffs);
}

/** As in Git, a file counts as moved if a new file has the content of a deleted one. */
function detectMoves(diffs: readonly FileDiff[]): FileDiff[] {
  const contentOf = ({ hunks }: FileDiff): string =>
    hunks.flatMap(({ lines }) => lines.map((line) => line.slice(1))).join('\n');
  const deleted = diffs.filter(({ change, form }) => change === 'deleted' && form === 'exact');
  const byContent = groupBy(deleted, contentOf);

  const moved = new Set<FileDiff>();
  const joined = diffs.flatMap((diff) => {
    const isNew = diff.change === 'added' && diff.form === 'exact';
    const origin = isNew ? byContent.get(contentOf(diff))?.shift() : undefined;
    if (origin === undefined) return diff;
    moved.add(origin);
    return moveFile(origin.path, diff.path, { form: 'exact', hunks: [] });
  });
  return joined.filter((diff) => !moved.has(diff));
}

/** Reads hunks in the format of the `diff` library. */
function readHunks(list: JsonValue | undefined): DiffText {
  const isLine = (line: unknown): line is string =>
    typeof line === 'string' && (/^[+\- ][^\n]*$/.test(line) || line === NO_NEWLINE);
  const rawHunks = elementsOf(list).filter((hunk) => memberAt(hunk, 'lines') !== undefined);
  const hunks = rawHunks.map((hunk) => ({
    oldStart: readStart(hunk, 'oldStart'),
    newStart: readStart(hunk, 'newStart'),
    lines: elementsOf(memberAt(hunk, 'lines'))
      .filter(isLine)
      .map((line) => line.replace(/\r$/, '')),
  }));
  if (hunks.length === 0) return { form: 'unlisted', hunks };
  const isCut = rawHunks.some((hunk, index) => {
    const lines = hunks[index]?.lines.filter((line) => /^[+ ]/.test(line)).length;
    return (numberAt(hunk, 'newLines') ?? lines) !== lines;
  });
  if (isCut) return { form: 'cut', hunks };
  const isNumbered = hunks.every(({ oldStart, newStart }) => (oldStart ?? newStart) !== null);
  return { form: isNumbered ? 'exact' : 'patch', hunks };
}

function readStart(hunk: JsonValue, name: string): number | null {
  const start = numberAt(hunk, name);
  return Number.isInteger(start) && start !== 0 ? start : null;
}
