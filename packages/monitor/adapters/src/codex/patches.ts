/** The change of one file, as Codex reports it. */
export interface FileChange {
  readonly path: string;
  /** `add`, `delete` or `update`. */
  readonly type: string | undefined;
  /** The content of a new file, or else a unified diff. */
  readonly text: string;
  readonly movedTo: string | undefined;
}

/** Writes changes as the input of `apply_patch`, the form in which hooks report them. */
export function formatPatch(changes: readonly FileChange[]): string {
  return ['*** Begin Patch', ...changes.flatMap(formatChange), '*** End Patch'].join('\n');
}

function formatChange({ path, type, text, movedTo }: FileChange): readonly string[] {
  const lines = text === '' ? [] : text.replace(/\n$/, '').split('\n');
  if (type === 'add') return [`*** Add File: ${path}`, ...lines.map((line) => `+${line}`)];
  if (type === 'delete') return [`*** Delete File: ${path}`];
  const move = movedTo === undefined ? [] : [`*** Move to: ${movedTo}`];
  // Leaves out remarks such as "\ No newline at end of file".
  const hunks = lines.filter((line) => /^[-+ @]/.test(line));
  return [`*** Update File: ${path}`, ...move, ...hunks];
}
