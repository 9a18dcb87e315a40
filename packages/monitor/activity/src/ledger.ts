// The records from which `work.ts` sums up a turn or a session.
import type { ChangedFile, Moment } from './changed-files.js';
import type { GitAction } from './git-commands.js';
import type { GitOutput } from './git-results.js';
import type { TestResult } from './rows.js';
import type { Exit, TestOutput, TestPlan } from './test-runs.js';

/** When a command has ended, and from when on it has missed any edits. */
export interface CommandMoment extends Moment {
  readonly startedAt: number;
}

/** A command line that runs tests or Git, while its call is open or its exit status unknown. */
interface OpenCommand {
  readonly call: number;
  readonly tests: TestPlan | undefined;
  readonly git: readonly GitAction[];
  readonly isDetached: boolean;
  /** As far as it's known. A transcript can report it before a hook brings the output. */
  exit: Exit;
  /** Whether its quiet commits have their rows. */
  hasListedCommits?: boolean;
  /** Set once its call has ended. */
  ended?: CommandMoment & { readonly tests?: TestOutput | undefined; readonly git: GitOutput };
}

/** Each list has a limit, which the README states. */
export interface Ledger {
  commands: OpenCommand[];
  files: ChangedFile[];
  /** The last test run of each turn. */
  testRuns: (TestResult & CommandMoment)[];
  /** The numbers of the latest calls that have `Commit` rows. */
  committingCalls: number[];
  /** Time of the latest commit, for earlier edits that arrive after it. */
  committedAt: number;
  /** The first turn whose changes need a recount. Null if all counts are up to date. */
  uncountedFrom: number | null;
}
