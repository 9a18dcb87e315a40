// Works out what a call does to files. The result is preferred, whether in the agent's format or
// the shared one from stored-edits.ts. The input only shows intent, so it's the fallback.
import type { JsonValue } from '@aepkit/envelope';
import { elementsOf, ownString } from '@aepkit/utils';

import { memberAt, numberAt } from './activity.js';
import {
  compareFiles,
  compareTexts,
  countLines,
  DIFF_FORMS,
  type DiffText,
  type FileDiff,
  keepIfExact,
  type LineCounts,
  parseFilePatch,
  parseUnifiedDiff,
} from './patches.js';
import { findResultText, findString } from './payloads.js';
import { findResultDiff, findShellDiffs, MAX_PARTS } from './result-diffs.js';
import { FILE_MEMBERS } from './texts.js';
import { findToolAction } from './tools.js';

const OLD_TEXT_FIELDS = ['old_string', 'oldString', 'old_str', 'old_text', 'oldText'];
const NEW_TEXT_FIELDS = ['new_string', 'newString', 'new_str', 'new_text', 'newText', 'new_source'];
const CONTENT_FIELDS = ['content', 'contents', 'file_text'];
const REPLACE_ALL_FIELDS = ['replace_all', 'replaceAll', 'allow_multiple'];
/** The input fields that hold an edit's text. */
export const EDIT_MEMBERS: readonly string[] = [
  ...OLD_TEXT_FIELDS,
  ...NEW_TEXT_FIELDS,
  ...CONTENT_FIELDS,
  'edits',
];
const CHANGES = ['added', 'modified', 'deleted'] as const;
/**
 * A patch is either a tool's whole input or part of an `apply_patch` command. Without the
 * lookahead, a line that repeats that word would take quadratic time.
 */
const PATCH = /^(?:(?=[^\n]*\bapply_?patch\b)[^\n]*\n)?\s*\*\*\* Begin Patch\r?\n/;
/** How agents' results begin for a new file. */
const CREATED = /^(?:File created|Created (?:new )?file|Successfully created)/;

/** A {@link FileDiff} with its counts, which include lines that were cut or left out. */
export type CountedDiff = FileDiff & LineCounts;

/**
 * Returns what a call does to files. This is empty unless it's an edit whose input or result was
 * stored, or a command whose result lists its changes.
 *
 * @param result omit this while the call is still running
 */
export function findFileDiffs(
  tool: string,
  input: JsonValue | undefined,
  result?: JsonValue,
): readonly CountedDiff[] {
  const action = findToolAction(tool);
  if (action !== 'edit' && action !== 'command') return [];
  const shared = readSharedDiffs(result);
  if (shared.length === 0) return readNativeDiffs(tool, input, result).map(withCounts);
  // A single-file edit's result doesn't have to repeat the path.
  return shared.map((diff) => (diff.path === '' ? { ...diff, path: findPath(input) ?? '' } : diff));
}

function readNativeDiffs(
  tool: string,
  input: JsonValue | undefined,
  result: JsonValue | undefined,
): readonly FileDiff[] {
  const patch = findPatch(input);
  if (patch !== undefined) {
    // At `redacted`, the input only names the files, and the result has their lines.
    const isNameOnly = ({ hunks }: FileDiff) => result === undefined && hunks.length === 0;
    const diffs = parseFilePatch(patch).slice(0, MAX_PARTS);
    return diffs.map((diff) => (isNameOnly(diff) ? { ...diff, form: 'unlisted' } : diff));
  }
  if (findToolAction(tool) === 'command') return findShellDiffs(result);

  const path = findPath(input);
  if (path === undefined || path === '') return [];
  if (/^delete/i.test(tool)) return [{ path, change: 'deleted', form: 'unlisted', hunks: [] }];
  const isNew = isCreationResult(result);
  const text = findResultDiff(result) ?? readInput(input, isNew);
  return [{ path, change: isNew ? 'added' : 'modified', ...text }];
}

function withCounts(diff: FileDiff): CountedDiff {
  return { ...diff, ...keepIfExact(diff.form, countLines(diff.hunks)) };
}

function isCreationResult(result: JsonValue | undefined): boolean {
  return (
    memberAt(result, 'type') === 'create' ||
    memberAt(result, 'returnDisplay', 'isNewFile') === true ||
    CREATED.test(findResultText(result))
  );
}

/** Returns the file that an input names. */
export function findPath(input: JsonValue | undefined): string | undefined {
  return findString(input, ...FILE_MEMBERS, 'path');
}

export function findPatch(input: JsonValue | undefined): string | undefined {
  const text =
    typeof input === 'string' ? input : findString(input, 'command', 'patchText', 'patch', 'input');
  return text !== undefined && PATCH.test(text) ? text : undefined;
}

/** Returns whether a call's diffs are a command's side effects rather than a patch. */
export function isShellEdit(tool: string, input: JsonValue | undefined): boolean {
  return findToolAction(tool) === 'command' && findPatch(input) === undefined;
}

function readInput(input: JsonValue | undefined, isNew: boolean): DiffText {
  const content = findString(input, ...CONTENT_FIELDS, ...(isNew ? NEW_TEXT_FIELDS : []));
  if (content !== undefined) {
    const hunks = compareFiles('', content);
    if (isNew) return { form: 'exact', hunks };
    if (memberAt(input, 'mode') !== 'append') return { form: 'write', hunks };
    return { form: 'excerpt', hunks: hunks.map((hunk) => ({ ...hunk, newStart: null })) };
  }

  const nestedEdits = elementsOf(memberAt(input, 'edits')).slice(0, MAX_PARTS);
  const edits = [input, ...nestedEdits].filter(
    (edit) => findString(edit, ...NEW_TEXT_FIELDS) !== undefined,
  );
  if (edits.length === 0) return { form: 'unlisted', hunks: [] };
  const hunks = edits.map((edit) =>
    compareTexts(
      findString(edit, ...OLD_TEXT_FIELDS) ?? '',
      findString(edit, ...NEW_TEXT_FIELDS) ?? '',
    ),
  );
  return { form: edits.some(replacesAll) ? 'replace-all' : 'replace', hunks };
}

function replacesAll(edit: JsonValue | undefined): boolean {
  const expected = numberAt(edit, 'expected_replacements') ?? 1;
  return expected > 1 || REPLACE_ALL_FIELDS.some((name) => memberAt(edit, name) === true);
}

/** Reads the `diffs` field of a result or of `x.*.tool.diffs`. */
export function readSharedDiffs(result: JsonValue | undefined): CountedDiff[] {
  const diffs = elementsOf(memberAt(result, 'diffs')).slice(0, MAX_PARTS);
  if (!diffs.every((diff) => numberAt(diff, 'added') !== null)) return [];
  return diffs.map(readSharedDiff);
}

function readSharedDiff(diff: JsonValue): CountedDiff {
  const text = ownString(diff, 'diff');
  const { form: parsedForm, hunks } = parseUnifiedDiff(text ?? '');
  // Without a known form, the diff can be shown, but not trusted to be complete.
  const declaredForm = DIFF_FORMS.find((form) => form === memberAt(diff, 'form')) ?? 'cut';
  const fields = {
    path: ownString(diff, 'path') ?? '',
    change: CHANGES.find((change) => change === memberAt(diff, 'change')) ?? 'modified',
    from: ownString(diff, 'from'),
    hunks,
    linesBefore: numberAt(diff, 'old_length') ?? undefined,
    ...keepIfExact(declaredForm, {
      linesAdded: numberAt(diff, 'added') ?? 0,
      linesRemoved: numberAt(diff, 'removed') ?? 0,
    }),
  };
  if (text === undefined) return { ...fields, form: 'secret' };
  const isComplete = parsedForm === 'exact' && (text === '' || text.endsWith('\n'));
  return { ...fields, form: isComplete ? declaredForm : 'cut' };
}
