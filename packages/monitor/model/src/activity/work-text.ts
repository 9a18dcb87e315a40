import { formatCount } from '@aepkit/utils';

import type { LineCounts } from './patches.js';
import type { Work } from './rows.js';

/** Returns `42 passed`, `2 failed`, `passed`, `failed` or `edited after tests`. */
export function describeTests({
  tests,
  testsPassed,
  testsFailed,
}: Pick<Work, 'tests' | 'testsPassed' | 'testsFailed'>): string | undefined {
  if (tests === null) return undefined;
  if (tests === 'stale') return 'edited after tests';
  const count = tests === 'passed' ? testsPassed : testsFailed;
  return count === null ? tests : `${count} ${tests}`;
}

/** Summarizes a turn's or session's work, as in `42 tests passed` and `4 files +19 −4`. */
export function describeWork(work: Readonly<Work>): string[] {
  const { tests, changedFiles } = work;
  const parts: string[] = [];
  if (tests === 'stale') parts.push('edited after tests');
  else if (tests !== null) {
    const count = tests === 'passed' ? work.testsPassed : work.testsFailed;
    parts.push(`${count === null ? 'tests' : formatCount(count, 'test')} ${tests}`);
  }
  if (changedFiles === 0) return parts;
  return [...parts, `${formatCount(changedFiles, 'file')} ${formatLineCounts(work) ?? ''}`.trim()];
}

/** Returns `+19 −4`, or undefined if the counts aren't known exactly. */
export function formatLineCounts({ linesAdded, linesRemoved }: LineCounts): string | undefined {
  return linesAdded === null ? undefined : `+${linesAdded} −${linesRemoved}`;
}
