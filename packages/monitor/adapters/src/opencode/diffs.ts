// Reads diffs from a tool result's metadata, for both versions of OpenCode and for Kilo.
import type { JsonObject, JsonValue } from '@aepkit/envelope';
import { groupBy } from '@aepkit/utils';

import {
  compareFiles,
  type DiffText,
  type FileDiff,
  findFileDiffs,
  indentHunks,
  moveFile,
  objects,
  own,
  ownString,
  parseUnifiedDiff,
} from '../kit/index.js';

export function readDiffs(metadata: unknown, input: JsonValue | undefined): readonly FileDiff[] {
  const inputDiffs = findFileDiffs('edit', input, null);
  const files = objects(own(metadata, 'files'));
  if (ownString(input, 'patchText') !== undefined) return readPatch(inputDiffs, files);

  const [edit] = inputDiffs;
  if (edit === undefined) return [];
  const { path } = edit;
  if (own(metadata, 'exists') === false && edit.form === 'write') {
    return [{ path, change: 'added', form: 'exact', hunks: edit.hunks }];
  }
  const text = readDiffText(
    files[0] ?? own(metadata, 'filediff'),
    ownString(metadata, 'diff'),
    edit,
  );
  return text === undefined ? [] : [{ path, change: 'modified', ...text }];
}

/** `files` parallels the patch's sections, but only the patch has a moved file's old path. */
function readPatch(inputDiffs: readonly FileDiff[], files: readonly JsonObject[]): FileDiff[] {
  const sections = inputDiffs.filter(({ path }, index) => inputDiffs[index + 1]?.from !== path);
  if (sections.length !== files.length) return [];
  return sections.flatMap((edit, index) => {
    const file = files[index];
    const displayedDiff = ownString(file, 'patch') ?? ownString(file, 'diff');
    const text = readDiffText(file, displayedDiff, edit) ?? edit;
    if (edit.from !== undefined) return moveFile(edit.from, edit.path, text);
    return edit.change === 'added' ? edit : { ...edit, ...text };
  });
}

/** @param displayedDiff the diff as displayed in the terminal, with common indentation stripped */
function readDiffText(
  file: unknown,
  displayedDiff: string | undefined,
  inputDiff: FileDiff,
): DiffText | undefined {
  const before = ownString(file, 'before');
  const after = ownString(file, 'after');
  if (before !== undefined && after !== undefined) {
    return { form: 'exact', hunks: compareFiles(before, after) };
  }
  const patch = ownString(file, 'patch') ?? displayedDiff;
  if (patch === undefined) return undefined;
  const text = parseUnifiedDiff(patch);
  if (patch !== displayedDiff || text.form !== 'exact' || text.hunks.length === 0) return text;

  const indent = findIndent(text, inputDiff);
  if (indent === undefined) return { ...text, form: 'dedented' };
  return { ...text, hunks: indentHunks(text.hunks, indent) };
}

/** Recovers the stripped indentation by comparing an added line with the call's input. */
function findIndent({ hunks }: DiffText, inputDiff: FileDiff): string | undefined {
  const lines = hunks.flatMap((hunk) => hunk.lines).filter((line) => line.startsWith('+'));
  const linesByText = groupBy(lines, (line) => line.slice(1).trim());
  // Only added lines are written verbatim, and a replacement can start mid-line.
  const skipCount = inputDiff.form.startsWith('replace') ? 1 : 0;
  const inputLines = inputDiff.hunks.flatMap((hunk) =>
    hunk.lines.filter((line) => !line.startsWith('-')).slice(skipCount),
  );
  for (const line of inputLines.filter((each) => /^\+.*\S/.test(each))) {
    const [match, duplicate] = linesByText.get(line.slice(1).trim()) ?? [];
    const text = duplicate === undefined ? match?.slice(1) : undefined;
    if (text !== undefined && line.endsWith(text)) return line.slice(1, -text.length);
  }
  return undefined;
}
