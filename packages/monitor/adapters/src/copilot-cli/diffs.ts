import { type FileDiff, ownString, parseUnifiedDiff } from '../kit/index.js';

/** Returns the `edit` tool's diff, which only transcripts have. */
export function readDiffs(input: unknown, result: unknown): readonly FileDiff[] {
  if (ownString(input, 'old_str') === undefined) return [];
  const { form, hunks } = parseUnifiedDiff(ownString(result, 'detailedContent') ?? '');
  const last = hunks.at(-1);
  // Copilot CLI counts the empty text after the final newline as a line. Drop it if it's context.
  const end = last?.lines.at(-1);
  if (last === undefined || form !== 'exact' || end === '+' || end === '-') return [];
  const lines = end === ' ' ? last.lines.slice(0, -1) : last.lines;
  return [{ path: '', change: 'modified', form, hunks: hunks.with(-1, { ...last, lines }) }];
}
