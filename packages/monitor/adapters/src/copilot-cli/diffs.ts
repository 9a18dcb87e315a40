import { type FileDiff, ownString, parseUnifiedDiff } from '@aepkit/adapter-kit';

/** Returns the diff that a transcript has for the tool `edit`. Hooks don't get it. */
export function readDiffs(input: unknown, result: unknown): readonly FileDiff[] {
  if (ownString(input, 'old_str') === undefined) return [];
  const { form, hunks } = parseUnifiedDiff(ownString(result, 'detailedContent') ?? '');
  const last = hunks.at(-1);
  // Copilot CLI counts what follows the last line ending as a line. As context, it can simply go.
  const end = last?.lines.at(-1);
  if (last === undefined || form !== 'exact' || end === '+' || end === '-') return [];
  const lines = end === ' ' ? last.lines.slice(0, -1) : last.lines;
  return [{ path: '', change: 'modified', form, hunks: hunks.with(-1, { ...last, lines }) }];
}
