// Test results and line counts. Each component renders nothing if its data is unknown.
import type { Session } from '@aepkit/model/api';
import { formatCount } from '@aepkit/utils';

import { formatNumber } from '../lib/format.js';
import { classes } from '../lib/utils.js';
import { Icon } from './icon.js';
import * as icons from './icons.js';

type TestRun = Pick<Session, 'tests' | 'testsPassed' | 'testsFailed'>;

/** The last test run, for a list: `Tests passed`, `2 tests failed` or `Edited after tests`. */
export function Tests({ tests, testsFailed }: TestRun) {
  if (tests === null) return null;
  if (tests === 'stale') return <span class="tests dim">Edited after tests</span>;
  const failed = testsFailed === null ? 'Tests' : formatCount(testsFailed, 'test');
  return tests === 'passed' ? (
    <span class="tests with-icon">
      <Icon svg={icons.check} class="good" />
      Tests passed
    </span>
  ) : (
    <span class="tests with-icon bad">
      <Icon svg={icons.x} />
      {failed} failed
    </span>
  );
}

/** A test run beside its command or label: `42 passed`, `2 failed`. */
export function TestResult({ tests, testsPassed, testsFailed }: TestRun) {
  if (tests === null) return null;
  if (tests === 'stale') return <span class="dim">Edited after tests</span>;
  const hasPassed = tests === 'passed';
  const count = hasPassed ? testsPassed : testsFailed;
  const word = hasPassed ? 'Passed' : 'Failed';
  return (
    <span class={classes('with-icon', hasPassed ? 'good' : 'bad')}>
      <Icon svg={hasPassed ? icons.check : icons.x} />
      {count === null ? word : `${formatNumber(count)} ${tests}`}
    </span>
  );
}

interface LineCountsProps {
  readonly linesAdded: number | null;
  readonly linesRemoved: number | null;
}

/** Shows a session's line counts or, if it has none, how many files it has changed. */
export function ChangeSize(work: LineCountsProps & { readonly changedFiles: number }) {
  if (work.linesAdded || work.linesRemoved) return <LineCounts {...work} />;
  return <span class="number dim">{formatCount(work.changedFiles, 'file')}</span>;
}

/** Shows added and removed lines, such as `+19 −4`. */
export function LineCounts({ linesAdded, linesRemoved }: LineCountsProps) {
  if (!linesAdded && !linesRemoved) return null;
  return (
    <span class="line-counts number">
      {!!linesAdded && <span class="added">+{formatNumber(linesAdded)}</span>}{' '}
      {!!linesRemoved && <span class="removed">−{formatNumber(linesRemoved)}</span>}
    </span>
  );
}
