// The rows that a session produces, one kind per history table. Times are in Unix milliseconds, and
// `number` counts each kind of row within a session, starting at 1.

/** Token counts. */
export interface Tokens {
  /** All input, including cache reads and writes. */
  inputTokens: number;
  outputTokens: number;
  cacheReadTokens: number;
  cacheWriteTokens: number;
}

/** Totals before the agent has reported any tokens. */
export const NO_TOKENS: Readonly<Tokens> = {
  inputTokens: 0,
  outputTokens: 0,
  cacheReadTokens: 0,
  cacheWriteTokens: 0,
};

/** How a turn ended, as shown to users. {@link Turn} explains each value. */
export type Outcome = 'done' | 'stopped' | 'failed' | 'crashed' | 'limited' | 'interrupted';

/** The result of a test run. Counts are null unless the runner has printed them. */
export interface TestResult {
  /** Null if the call ran no tests, or if their result is unclear. */
  tests: 'passed' | 'failed' | null;
  testsPassed: number | null;
  testsFailed: number | null;
}

export const NO_TESTS: Readonly<TestResult> = { tests: null, testsPassed: null, testsFailed: null };

/** The results of a turn or a session. Only available at `redacted` or `full`. */
export interface Work extends Omit<TestResult, 'tests'> {
  /**
   * The last test run's result, or `stale` if anything but documentation has changed since. Null if
   * there was no run, or its result is unclear.
   */
  tests: TestResult['tests'] | 'stale';
  /** The net changes, as of the last run of a `ChangeCounter`. */
  changedFiles: number;
  /** Both counts are null unless they're exact. */
  linesAdded: number | null;
  linesRemoved: number | null;
}

export const NO_WORK: Readonly<Work> = {
  ...NO_TESTS,
  changedFiles: 0,
  linesAdded: 0,
  linesRemoved: 0,
};

/** A prompt and everything the agent did until it stopped. AEP calls this a `run`. */
export interface Turn extends Tokens, Work {
  readonly number: number;
  readonly run: string | null;
  startedAt: number;
  /** Null while the agent is working. */
  endedAt: number | null;
  /**
   * - `finished` (done): the agent ended it, even if calls have failed.
   * - `failed`: the agent reported an error.
   * - `limited`: that error was a usage limit.
   * - `crashed`: its process vanished during the turn.
   * - `cancelled` (stopped): a person stopped it, or closed the agent.
   * - `unfinished` (interrupted): no end was reported, but the agent has moved on.
   */
  outcome: 'working' | 'finished' | 'failed' | 'limited' | 'crashed' | 'cancelled' | 'unfinished';
  /** The prompt, last message and error are truncated. */
  prompt: string | null;
  answer: string | null;
  error: string | null;
  /** The ids of its first and last Events, which have the full prompt and answer. */
  startEvent: string | null;
  endEvent: string | null;
  calls: number;
  failedCalls: number;
  toolMs: number;
  waitedMs: number;
}

/** One use of a tool. */
export interface Call extends TestResult {
  readonly number: number;
  /** The turn's number, or null outside a turn. */
  readonly turn: number | null;
  readonly tool: string;
  /** The command, file or query passed to the tool. Null if the input wasn't stored. */
  readonly text: string | null;
  /** For a shell command, its program and subcommand, such as `docker build`. Otherwise null. */
  command: string | null;
  /** The id of the subagent that made the call, or null for the main agent. */
  readonly subagent: string | null;
  /** The agent's own id for the call. */
  readonly callId: string | null;
  /** When it began to run. This moves past any wait for the user, which isn't tool time. */
  startedAt: number;
  /** Null if no end was reported. */
  endedAt: number | null;
  /** The reported or measured duration, excluding waits for the user. Null if unknown. */
  ms: number | null;
  /**
   * - `held`: it's waiting out a pause, and hasn't started.
   * - `denied`: the user or a rule kept it from running.
   * - `unfinished`: the turn ended without the call's end being reported.
   */
  outcome: 'running' | 'held' | 'completed' | 'failed' | 'denied' | 'unfinished';
  /** Why it failed, or the reason that was given for denying it. */
  error: string | null;
  /** The output line that states the error, if the call or its tests failed. */
  errorLine: string | null;
  /** A failed command's exit code, if the stored output includes it. */
  exitCode: number | null;
  /** Null if it has no stored edits, even failed ones. Both are 0 if they wouldn't be exact. */
  linesAdded: number | null;
  linesRemoved: number | null;
  /** The paths that its `rm` commands deleted, one per line. Each can contain a `*`. */
  removed: string | null;
  /** A hash of the input, which reveals repeats even if the content isn't stored. */
  readonly inputDigest: string | null;
  /**
   * For a command that outlived its call, the ids of the Events with its output, as a JSON array.
   * `joinOutput` reassembles the text.
   */
  outputEvents: string | null;
  startEvent: string | null;
  endEvent: string | null;
}

/** Something that the agent asks of the user, such as a permission, a form or a sign-in. */
export interface Request {
  readonly number: number;
  readonly turn: number | null;
  /** The number of the call that it's about, if the agent names one. */
  readonly call: number | null;
  /** The id of the Event with the full request, which answers refer to. */
  readonly event: string;
  /** `permission`, `input`, `auth`, `review`, `form` or `other`. */
  readonly kind: string;
  /** For a permission prompt, the tool's name. */
  readonly tool: string | null;
  /** The command, file or URL that the agent wants to use, or its question. */
  readonly text: string | null;
  /** `control` if it can be answered through aepkit, or `terminal` if only in the agent. */
  readonly respondVia: 'control' | 'terminal';
  readonly askedAt: number;
  /** When the agent stops waiting for a remote answer. */
  readonly expiresAt: number | null;
  /** When it stopped waiting for the user. For a remote answer, that's when it was sent. */
  settledAt: number | null;
  /**
   * - `sent`: an answer is on its way, and the agent has not confirmed it yet.
   * - `unconfirmed`: the request has ended, and the agent never confirmed that answer.
   * - `auto`: the agent continued without an answer.
   * - `expired`: nobody answered in time.
   */
  outcome: 'open' | 'sent' | 'answered' | 'unconfirmed' | 'dismissed' | 'auto' | 'expired';
  /** The chosen option's id, or the text that was entered. */
  answer: string | null;
  /** Who answered, according to the Event. Its sender can claim any name. */
  answeredBy: string | null;
  /** The answer's sender. Events don't contain this, so the history fills it in. */
  approver: string | null;
  /** `control` for an answer over AEP, or `oob` (out of band) for one in the agent's terminal. */
  answeredVia: string | null;
}

/** Tokens that a turn used with one model. */
export interface Usage extends Readonly<Tokens> {
  readonly number: number;
  /** The turn's number, or null outside a turn. */
  readonly turn: number | null;
  /** The run that used the tokens, which identifies the turn even if `turn` is null. */
  readonly run: string | null;
  readonly time: number;
  readonly model: string | null;
  /** The Git branch at the time, or null if none had been reported yet. */
  readonly branch: string | null;
  /** A speed or service tier that affects the price, such as `fast`, or null for the default. */
  readonly tier: string | null;
  /** Requests to the model, if the agent counts them. */
  readonly requests: number | null;
  /** The part of `cacheWriteTokens` that is cached for an hour, at a higher price. */
  readonly cacheWrite1hTokens: number;
  /**
   * The cost that the agent reported, and its ISO 4217 currency. If an Event covers several models,
   * its first row has the whole cost and the others have 0.
   */
  readonly cost: number | null;
  readonly currency: string | null;
}

/**
 * Something that was said in a session. The text is in its Event. Messages from a transcript arrive
 * after the calls that followed them, so sort by `time`.
 */
export interface Message {
  readonly number: number;
  /** The turn's number. Null if it's unknown, or no longer among the four most recent. */
  readonly turn: number | null;
  readonly time: number;
  /**
   * - `prompt`: typed by the user during a turn.
   * - `text`, `thinking`, `plan`: written by the agent.
   * - `report`: a `subagent`'s final message.
   * - `delegation`: links a `call` to the `subagent` that it started, and has no text.
   * - `compaction`: marks where the conversation was replaced with a summary, and has no text.
   */
  readonly kind: 'prompt' | 'text' | 'thinking' | 'plan' | 'report' | 'delegation' | 'compaction';
  readonly event: string;
  /** Equal for Events that repeat a text, such as the proposed and the real end of a turn. */
  readonly fingerprint: string | null;
  readonly subagent: string | null;
  readonly call: number | null;
}

/** What a call does to one file. It only took effect if the call's outcome is `completed`. */
export interface Edit {
  readonly number: number;
  /** The call's number. */
  readonly call: number;
  /** The file's index within its call. */
  readonly part: number;
  /** When its call ended. Until then, when it started. */
  time: number;
  /** The id of the Event with the call's input. */
  readonly event: string;
  /** The id of the `x.*.tool.diffs` with its diff, or null if the call's own Events have it. */
  diffEvent: string | null;
  /** Absolute if the session's folder is known. */
  path: string;
  /** Where an `added` file was moved from. The previous row lists that path as `deleted`. */
  movedFrom: string | null;
  change: 'added' | 'modified' | 'deleted';
  /** Both counts are null unless they're exact. */
  linesAdded: number | null;
  linesRemoved: number | null;
}

/** A commit or a pull request that the agent has made. */
export interface Commit {
  readonly number: number;
  /** The call's number. */
  readonly call: number;
  readonly time: number;
  readonly kind: 'commit' | 'pull-request';
  /** A commit's short hash or a pull request's URL. Null if a commit didn't print its hash. */
  readonly ref: string | null;
  readonly branch: string | null;
  readonly title: string | null;
}
