// Reads diffs from a tool result's metadata, for both versions of OpenCode and for Kilo.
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
} from '@aepkit/adapter-kit';
import type { JsonObject, JsonValue } from '@aepkit/envelope';
import { groupBy } from '@aepkit/utils';

export function readDiffs(metadata: unknown, input: JsonValue | undefined): readonly FileDiff[] {
  const requested = findFileDiffs('edit', input, null);
  const files = objects(own(metadata, 'files'));
  if (ownString(input, 'patchText') !== undefined) return readPatch(requested, files);

  const [edit] = requested;
  if (edit === undefined) return [];
  const { path } = edit;
  if (own(metadata, 'exists') === false && edit.form === 'write') {
    return [{ path, change: 'added', form: 'exact', hunks: edit.hunks }];
  }
  const text = readText(files[0] ?? own(metadata, 'filediff'), ownString(metadata, 'diff'), edit);
  return text === undefined ? [] : [{ path, change: 'modified', ...text }];
}

/** `files` parallels the patch's sections, but only the patch has a moved file's old path. */
function readPatch(requested: readonly FileDiff[], files: readonly JsonObject[]): FileDiff[] {
  const sections = requested.filter(({ path }, index) => requested[index + 1]?.from !== path);
  if (sections.length !== files.length) return [];
  return sections.flatMap((edit, index) => {
    const file = files[index];
    const shown = ownString(file, 'patch') ?? ownString(file, 'diff');
    const text = readText(file, shown, edit) ?? edit;
    if (edit.from !== undefined) return moveFile(edit.from, edit.path, text);
    return edit.change === 'added' ? edit : { ...edit, ...text };
  });
}

/** @param shown the diff as displayed in the terminal, with common indentation stripped */
function readText(
  file: unknown,
  shown: string | undefined,
  requested: FileDiff,
): DiffText | undefined {
  const before = ownString(file, 'before');
  const after = ownString(file, 'after');
  if (before !== undefined && after !== undefined) {
    return { form: 'exact', hunks: compareFiles(before, after) };
  }
  const patch = ownString(file, 'patch') ?? shown;
  if (patch === undefined) return undefined;
  const text = parseUnifiedDiff(patch);
  if (patch !== shown || text.form !== 'exact' || text.hunks.length === 0) return text;

  const indent = findIndent(text, requested);
  if (indent === undefined) return { ...text, form: 'dedented' };
  return { ...text, hunks: indentHunks(text.hunks, indent) };
}

/** Recovers the stripped indentation by comparing an added line with the call's input. */
function findIndent({ hunks }: DiffText, requested: FileDiff): string | undefined {
  const lines = hunks.flatMap((hunk) => hunk.lines).filter((line) => line.startsWith('+'));
  const shown = groupBy(lines, (line) => line.slice(1).trim());
  // Only added lines are written verbatim, and a replacement can start mid-line.
  const skipped = requested.form.startsWith('replace') ? 1 : 0;
  const given = requested.hunks.flatMap((hunk) =>
    hunk.lines.filter((line) => !line.startsWith('-')).slice(skipped),
  );
  for (const line of given.filter((each) => /^\+.*\S/.test(each))) {
    const [same, other] = shown.get(line.slice(1).trim()) ?? [];
    const text = other === undefined ? same?.slice(1) : undefined;
    if (text !== undefined && line.endsWith(text)) return line.slice(1, -text.length);
  }
  return undefined;
}
