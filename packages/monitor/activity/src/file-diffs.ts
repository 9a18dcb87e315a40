// Reads what a call does to files. The input says what the agent wants. Some results say more: the
// numbers of the lines, and whether the file is new. No copy of a whole file is needed.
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
/**
 * A patch is the input of its own tool, or part of the command `apply_patch`. Without the
 * lookahead, a line that repeats that word would take quadratic time.
 */
const PATCH = /^(?:(?=[^\n]*\bapply_?patch\b)[^\n]*\n)?\s*\*\*\* Begin Patch\r?\n/;
/** How the results of agents begin if the file did not exist. */
const CREATED = /^(?:File created|Created (?:new )?file|Successfully created)/;

/** What the result of a call adds to the {@link FileDiff} from its input. */
export type DiffDetails = Partial<Pick<FileDiff, 'change' | 'hunks'>>;

/**
 * Returns what a call does to files: nothing, unless it is an edit whose input was stored.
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
  const patch = findPatch(input);
  if (patch !== undefined) return parseFilePatch(patch).slice(0, MAX_PARTS);

  const path = findString(input, ...FILE_MEMBERS, 'path');
  if (action !== 'edit' || path === undefined || path === '') return [];
  const { change = 'modified', hunks = findHunks(input) } = findDiffDetails(result);
  return [{ path, change, hunks }];
}

/** Returns the patch for several files in an input. */
export function findPatch(input: JsonValue | undefined): string | undefined {
  const text =
    typeof input === 'string' ? input : findString(input, 'command', 'patchText', 'patch', 'input');
  return text !== undefined && PATCH.test(text) ? text : undefined;
}

/** Returns what the result of an edit of one file says about it. */
export function findDiffDetails(result: JsonValue | undefined): DiffDetails {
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
  const content = findString(input, 'content', 'contents', 'file_text');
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
