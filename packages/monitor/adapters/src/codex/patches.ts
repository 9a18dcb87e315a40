import { type FileDiff, moveFile, parseUnifiedDiff, wholeFile } from '../kit/index.js';

export interface FileChange {
  readonly path: string;
  /** `add`, `delete` or `update`. */
  readonly type: string | undefined;
  /** The content of a new or deleted file, or else a unified diff. */
  readonly text: string;
  readonly movedTo: string | undefined;
}

/** Formats changes as `apply_patch` input, which is how hooks report them. */
export function formatPatch(changes: readonly FileChange[]): string {
  return ['*** Begin Patch', ...changes.flatMap(formatChange), '*** End Patch'].join('\n');
}

function formatChange({ path, type, text, movedTo }: FileChange): readonly string[] {
  const lines = text === '' ? [] : text.replace(/\n$/, '').split('\n');
  if (type === 'add') return [`*** Add File: ${path}`, ...lines.map((line) => `+${line}`)];
  if (type === 'delete') return [`*** Delete File: ${path}`];
  const move = movedTo === undefined ? [] : [`*** Move to: ${movedTo}`];
  // Drop markers such as "\ No newline at end of file".
  const hunks = lines.filter((line) => /^[-+ @]/.test(line));
  return [`*** Update File: ${path}`, ...move, ...hunks];
}

/** Note that Codex reports `add` even if the patch overwrote a file. */
export function toDiffs(changes: readonly FileChange[]): FileDiff[] {
  return changes.flatMap(({ path, type, text, movedTo }): FileDiff[] => {
    if (type === 'add') return [wholeFile(path, 'added', text)];
    if (type === 'delete') return [wholeFile(path, 'deleted', text)];
    const diff = parseUnifiedDiff(text);
    return movedTo === undefined
      ? [{ path, change: 'modified', ...diff }]
      : moveFile(path, movedTo, diff);
  });
}
