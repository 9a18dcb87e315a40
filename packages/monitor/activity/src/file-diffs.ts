// Reads what a call does to files. At `redacted`, its result has the diffs (see stored-edits.ts).
// At `full`, and in older histories, they come from the agent's own input and result.
import type { JsonValue } from '@aepkit/envelope';
import { elementsOf, ownString } from '@aepkit/utils';

import { memberAt, numberAt } from './activity.js';
import {
  addText,
  compareTexts,
  type FileDiff,
  type Hunk,
  parseFilePatch,
  parseUnifiedDiff,
} from './patches.js';
import { findResultText, findString } from './payloads.js';
import { FILE_MEMBERS } from './texts.js';
import { findToolAction } from './tools.js';

/** Maximum number of files in one call, and of replacements in one file. */
const MAX_PARTS = 1000;

const BEFORE = ['old_string', 'oldString', 'old_str', 'old_text', 'oldText'];
const AFTER = ['new_string', 'newString', 'new_str', 'new_text', 'newText', 'new_source'];
const CONTENT = ['content', 'contents', 'file_text'];
/** Members of an input with the text of an edit. */
export const EDIT_MEMBERS: readonly string[] = [...BEFORE, ...AFTER, ...CONTENT, 'edits'];
/** Member of a command's result with the files that it has changed. */
export const SHELL_DIFF = 'bashEditDiff';
const CHANGES = ['added', 'modified', 'deleted'] as const;
/**
 * A patch is the input of its own tool, or part of the command `apply_patch`. Without the
 * lookahead, a line that repeats that word would take quadratic time.
 */
const PATCH = /^(?:(?=[^\n]*\bapply_?patch\b)[^\n]*\n)?\s*\*\*\* Begin Patch\r?\n/;
/** How the results of agents begin if the file did not exist. */
const CREATED = /^(?:File created|Created (?:new )?file|Successfully created)/;

/** What the result of a call adds to the {@link FileDiff} from its input. */
type DiffDetails = Partial<Pick<FileDiff, 'change' | 'hunks'>>;

/**
 * Returns what a call does to files: nothing, unless it is an edit whose input was stored, or a
 * command whose result lists its changes.
 *
 * @param result default: the call has not ended
 */
export function findFileDiffs(
  tool: string,
  input: JsonValue | undefined,
  result?: JsonValue,
): readonly FileDiff[] {
  const action = findToolAction(tool);
  if (action !== 'edit' && action !== 'command') return [];
  const stored = storedDiffs(result);
  if (stored.length > 0) return stored.map(readStoredDiff);
  const patch = findPatch(input);
  if (patch !== undefined) return parseFilePatch(patch).slice(0, MAX_PARTS);
  if (action === 'command') return findShellDiffs(result);

  const path = findPath(input);
  if (path === undefined || path === '') return [];
  const { change = 'modified', hunks = findHunks(input) } = findDiffDetails(result);
  return [{ path, change, hunks }];
}

/** Claude Code compares the work tree around a command. It only names files with large changes. */
function findShellDiffs(result: JsonValue | undefined): readonly FileDiff[] {
  const list = (name: string): readonly JsonValue[] =>
    elementsOf(memberAt(result, SHELL_DIFF, name)).slice(0, MAX_PARTS);
  const files = new Map(list('files').map((file) => [memberAt(file, 'filePath'), file]));
  const created = new Set(list('createdFiles'));
  const deleted = new Set(list('deletedFiles'));

  const paths = [...new Set([...files.keys(), ...list('changedFiles')])].slice(0, MAX_PARTS);
  return paths.flatMap((path): FileDiff[] => {
    if (typeof path !== 'string' || path === '') return [];
    const file = files.get(path);
    const hunks = elementsOf(memberAt(file, 'hunks')).map(toHunk);
    if (deleted.has(path) || memberAt(file, 'deleted') === true) {
      return [{ path, change: 'deleted', hunks: hunks.map(withoutEmptyEnd) }];
    }
    const isNew = created.has(path) || memberAt(file, 'created') === true;
    return [{ path, change: isNew ? 'added' : 'modified', hunks }];
  });
}

/** Claude Code counts what follows the last line break as a line. */
function withoutEmptyEnd(hunk: Hunk): Hunk {
  return hunk.lines.at(-1) === '-' ? { ...hunk, lines: hunk.lines.slice(0, -1) } : hunk;
}

/** Returns the file that an input names. */
export function findPath(input: JsonValue | undefined): string | undefined {
  return findString(input, ...FILE_MEMBERS, 'path');
}

function storedDiffs(result: JsonValue | undefined): readonly JsonValue[] {
  const diffs = elementsOf(memberAt(result, 'diffs')).slice(0, MAX_PARTS);
  return diffs.every((diff) => numberAt(diff, 'added') !== null) ? diffs : [];
}

function readStoredDiff(stored: JsonValue): FileDiff {
  const diff = ownString(stored, 'diff');
  return {
    path: ownString(stored, 'path') ?? '',
    change: readChange(stored),
    hunks: parseUnifiedDiff(diff ?? ''),
    ...(diff === undefined && { isSecret: true }),
  };
}

function readChange(stored: JsonValue): FileDiff['change'] {
  return CHANGES.find((change) => change === memberAt(stored, 'change')) ?? 'modified';
}

/** What a result says about one file of its call. */
export type EditOutcome = Partial<Pick<FileDiff, 'change'> & ReturnType<typeof countLines>>;

/**
 * Returns what a result says about each file of its call. A stored diff has its own counts, because
 * it may have been cut or left out.
 */
export function findEditOutcomes(result: JsonValue | undefined, files: number): EditOutcome[] {
  const stored = storedDiffs(result).map((diff) => ({
    change: readChange(diff),
    linesAdded: numberAt(diff, 'added') ?? 0,
    linesRemoved: numberAt(diff, 'removed') ?? 0,
  }));
  if (stored.length > 0 || files !== 1) return stored;
  const { hunks, ...details } = findDiffDetails(result);
  return [{ ...details, ...(hunks !== undefined && countLines(hunks)) }];
}

/** Returns the patch for several files in an input. */
export function findPatch(input: JsonValue | undefined): string | undefined {
  const text =
    typeof input === 'string' ? input : findString(input, 'command', 'patchText', 'patch', 'input');
  return text !== undefined && PATCH.test(text) ? text : undefined;
}

/** Returns what the result of an edit of one file says about it. */
function findDiffDetails(result: JsonValue | undefined): DiffDetails {
  const isNew =
    memberAt(result, 'type') === 'create' ||
    memberAt(result, 'returnDisplay', 'isNewFile') === true ||
    CREATED.test(findResultText(result));
  const diff = ownString(memberAt(result, 'returnDisplay'), 'fileDiff');
  const hunks =
    diff === undefined
      ? elementsOf(memberAt(result, 'structuredPatch')).map(toHunk)
      : parseUnifiedDiff(diff);
  return { ...(isNew && { change: 'added' }), ...(hunks.length > 0 && { hunks }) };
}

/** Returns the numbers of added and removed lines. */
export function countLines(hunks: readonly Hunk[]): {
  readonly linesAdded: number;
  readonly linesRemoved: number;
} {
  const lines = hunks.flatMap((hunk) => hunk.lines);
  const count = (sign: string): number => lines.filter((line) => line.startsWith(sign)).length;
  return { linesAdded: count('+'), linesRemoved: count('-') };
}

function findHunks(input: JsonValue | undefined): readonly Hunk[] {
  const content = findString(input, ...CONTENT);
  if (content !== undefined) return [addText(content)];

  const edits = elementsOf(memberAt(input, 'edits')).slice(0, MAX_PARTS);
  return [input, ...edits].flatMap((edit) => {
    const after = findString(edit, ...AFTER);
    return after === undefined ? [] : compareTexts(findString(edit, ...BEFORE) ?? '', after);
  });
}

function toHunk(hunk: JsonValue): Hunk {
  // This leaves out the remark `\ No newline at end of file`.
  const isLine = (line: unknown): line is string =>
    typeof line === 'string' && /^[+\- ]/.test(line);
  return {
    oldStart: numberAt(hunk, 'oldStart'),
    newStart: numberAt(hunk, 'newStart'),
    lines: elementsOf(memberAt(hunk, 'lines')).filter(isLine),
  };
}
