// The records that `work.ts` uses to summarize a turn or a session.
import type { ChangedFile, Moment } from './changed-files.js';
import type { GitAction } from './git-commands.js';
import type { GitOutput } from './git-results.js';
import type { TestResult } from './rows.js';
import type { Exit, TestOutput, TestPlan } from './test-runs.js';

/** When a command ended. It can't have seen edits made after `startedAt`. */
export interface CommandMoment extends Moment {
  readonly startedAt: number;
}

/** A command line that runs tests or Git, while its call is open or its exit status unknown. */
interface OpenCommand {
  readonly call: number;
  readonly tests: TestPlan | undefined;
  readonly git: readonly GitAction[];
  readonly isDetached: boolean;
  /** The status so far. A transcript can report it before a hook delivers the output. */
  exit: Exit;
  /** Whether its unannounced commits already have rows. */
  hasListedCommits?: boolean;
  /** Set once its call has ended. */
  ended?: CommandMoment & { readonly tests?: TestOutput | undefined; readonly git: GitOutput };
}

/** Every list is bounded, by a constant in the file that fills it. */
export interface Ledger {
  commands: OpenCommand[];
  files: ChangedFile[];
  /** The last test run of each turn. */
  testRuns: (TestResult & CommandMoment)[];
  /** The numbers of the latest calls that have `Commit` rows. */
  committingCalls: number[];
  /** The first turn whose changes need a recount. Null if all counts are up to date. */
  uncountedFrom: number | null;
}
