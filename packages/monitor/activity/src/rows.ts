// The rows that a session produces, one kind per table of a history. Times are in milliseconds
// since 1970. `number` counts the rows of one kind in a session, from 1.

/** Numbers of tokens. */
export interface Tokens {
  /** All input, including what came from and went to the cache. */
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

/** The ways in which a turn can end, and with it a session. */
export const OUTCOMES = ['done', 'stopped', 'failed', 'crashed', 'limited', 'interrupted'] as const;

/** How a turn has ended, as people see it. {@link Turn} says what each one means. */
export type Outcome = (typeof OUTCOMES)[number];

/** The result of a test run. Counts are null unless the runner has printed them. */
export interface TestResult {
  /** Null if the call ran no tests, or if their result is unclear. */
  tests: 'passed' | 'failed' | null;
  testsPassed: number | null;
  testsFailed: number | null;
}

export const NO_TESTS: Readonly<TestResult> = { tests: null, testsPassed: null, testsFailed: null };

/** What came of a turn or a session. It needs the capture level `redacted` or `full`. */
export interface Work extends Omit<TestResult, 'tests'> {
  /**
   * Result of the last test run. `stale`: a file other than a document has changed since. Null if
   * there was none, or if its result is unclear.
   */
  tests: TestResult['tests'] | 'stale';
  /** The net changes, as of the last run of a `ChangeCounter`. */
  changedFiles: number;
  linesAdded: number;
  linesRemoved: number;
}

export const NO_WORK: Readonly<Work> = {
  ...NO_TESTS,
  changedFiles: 0,
  linesAdded: 0,
  linesRemoved: 0,
};

/** A prompt and all that the agent did until it stopped: a `run` of AEP. */
export interface Turn extends Tokens, Work {
  readonly number: number;
  readonly run: string | null;
  startedAt: number;
  /** Null while the agent works. */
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
  /** Beginning of the prompt, of the last message, and of the error. */
  prompt: string | null;
  answer: string | null;
  error: string | null;
  /** Ids of the Events that started and ended it. They have the whole prompt and answer. */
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
  /** Number in `Turn`. Null outside of turns. */
  readonly turn: number | null;
  readonly tool: string;
  /** Command, file or query that the agent gave to the tool. Null if the input was not stored. */
  readonly text: string | null;
  /** For a shell command, its program and subcommand, such as `docker build`. Otherwise null. */
  command: string | null;
  /** Id of the subagent that made the call. Null: the agent itself. */
  readonly subagent: string | null;
  /** The agent's own id of the call. */
  readonly callId: string | null;
  /** When it began to run. A wait for a person moves this, so that waiting is not tool time. */
  startedAt: number;
  /** Null if no end was reported. */
  endedAt: number | null;
  /** Duration without waits for a person: as the agent states it, or else measured. Or null. */
  ms: number | null;
  /**
   * - `held`: it waits in a pause, and hasn't started.
   * - `denied`: a person or a rule kept it from running.
   * - `unfinished`: no end was reported, and the turn has ended.
   */
  outcome: 'running' | 'held' | 'completed' | 'failed' | 'denied' | 'unfinished';
  /** Why it failed, or the reason that was given for denying it. */
  error: string | null;
  /** The line of its output that has the error, if the call or its tests have failed. */
  errorLine: string | null;
  /** Exit code of a command that failed. Null unless the stored output says it. */
  exitCode: number | null;
  /**
   * Changes to files. Null unless the stored input says them. They count even if the call fails.
   */
  linesAdded: number | null;
  linesRemoved: number | null;
  /** The paths that its `rm` commands have deleted, one per line. Each can have a `*`. */
  removed: string | null;
  /** Hashes of input and result. They show equal content even if it is not stored. */
  readonly inputDigest: string | null;
  resultDigest: string | null;
  /**
   * Number of the first call with the same input, which may be this one. Only the latest 40
   * different inputs are remembered. Null without a digest.
   */
  readonly sameInputAs: number | null;
  /** How many calls had this input, from `sameInputAs` to this one. */
  readonly timesSeen: number;
  /**
   * For a command that has outlasted its call: a JSON list of the ids of the Events with its
   * output. `joinOutput` makes one text of their data.
   */
  outputEvents: string | null;
  startEvent: string | null;
  endEvent: string | null;
}

/** A question of the agent to a person: a permission prompt, a form, a sign-in. */
export interface Request {
  readonly number: number;
  readonly turn: number | null;
  /** Number in `Call` of the call that it is about. Null if the agent names none. */
  readonly call: number | null;
  /** Id of the Event that has the whole question. An answer refers to this id. */
  readonly event: string;
  /** `permission`, `input`, `auth`, `review`, `form` or `other`. */
  readonly kind: string;
  /** Name of the tool, for a permission prompt. */
  readonly tool: string | null;
  /** Command, file or address that the agent wants to use, or its question. */
  readonly text: string | null;
  /** `control`: aepkit can take the answer. `terminal`: people answer in the agent's terminal. */
  readonly respondVia: 'control' | 'terminal';
  readonly askedAt: number;
  /** When the agent stops waiting for an answer from elsewhere. */
  readonly expiresAt: number | null;
  /** When it stopped waiting for a person. For an answer from elsewhere: when that was sent. */
  settledAt: number | null;
  /**
   * - `sent`: an answer is on its way, and the agent has not confirmed it yet.
   * - `unconfirmed`: the request has ended, and the agent never confirmed that answer.
   * - `auto`: the agent continued without an answer.
   * - `expired`: nobody answered in time.
   */
  outcome: 'open' | 'sent' | 'answered' | 'unconfirmed' | 'dismissed' | 'auto' | 'expired';
  /** Id of the option that was chosen, or the text that was given. */
  answer: string | null;
  /** Name that the Event gives for who has answered. Its sender can write any name there. */
  answeredBy: string | null;
  /** Sender of the answer. Events do not contain it, so a history fills it in. */
  approver: string | null;
  /** `control`: over AEP. `oob` (out of band): in the agent's own terminal. */
  answeredVia: string | null;
}

/** Tokens that a turn used with one model. */
export interface Usage extends Readonly<Tokens> {
  readonly number: number;
  /** Number in `Turn`. Null outside of turns. */
  readonly turn: number | null;
  /** Run that used the tokens. It names the turn even if `turn` is null. */
  readonly run: string | null;
  readonly time: number;
  readonly model: string | null;
  /** Git branch at that time. Null if none had been reported yet. */
  readonly branch: string | null;
  /** Speed or service tier that changes the price, such as `fast`. Null: the standard one. */
  readonly tier: string | null;
  /** Requests to the model, if the agent counts them. */
  readonly requests: number | null;
  /**
   * Part of `cacheWriteTokens` that the cache stores for an hour. That costs more than the usual
   * minutes.
   */
  readonly cacheWrite1hTokens: number;
  /**
   * If this answers a reply that came after the prompt cache had expired: the input that the cache
   * would have supplied, and the time since the response before. Otherwise 0.
   */
  readonly expiredTokens: number;
  readonly idleMs: number;
  /**
   * Cost as the agent states it, and its currency (ISO 4217). If an Event reports several models,
   * its first row has the whole cost, and the others have 0.
   */
  readonly cost: number | null;
  readonly currency: string | null;
}

/**
 * Something that was said in a session. Its Event has the text. A message from a transcript arrives
 * after the calls that followed it, so order messages by `time`.
 */
export interface Message {
  readonly number: number;
  /**
   * Number in `Turn`. Null if its turn is unknown, or no longer among the 4 that are remembered.
   */
  readonly turn: number | null;
  readonly time: number;
  /**
   * - `prompt`: a person has typed it during a turn.
   * - `text`, `thinking`, `plan`: words of the agent.
   * - `report`: the last words of a `subagent`.
   * - `delegation`: the result of a `call` has named its `subagent`. It has no text.
   * - `compaction`: the agent has replaced the conversation by a summary. It has no text.
   */
  readonly kind: 'prompt' | 'text' | 'thinking' | 'plan' | 'report' | 'delegation' | 'compaction';
  readonly event: string;
  /** Equal for Events that repeat a text, such as the proposed and the real end of a turn. */
  readonly fingerprint: string | null;
  readonly subagent: string | null;
  readonly call: number | null;
}

/** What a call does to one file. It has happened only if the outcome of the call is `completed`. */
export interface Edit {
  readonly number: number;
  /** Number in `Call`. */
  readonly call: number;
  /** Index of the file among those of its call. */
  readonly part: number;
  /** When its call ended. Until then, when it started. */
  time: number;
  /** Id of the Event that has the input of the call. */
  readonly event: string;
  /** Id of the `x.*.tool.diffs` that has its diff. Null if the call's own Events have it. */
  diffEvent: string | null;
  /** Absolute, if the folder of the session is known. */
  path: string;
  /** Where an `added` file was moved from. The row before has that path, as `deleted`. */
  movedFrom: string | null;
  change: 'added' | 'modified' | 'deleted';
  linesAdded: number;
  linesRemoved: number;
}

/** A commit or a pull request that the agent has made. */
export interface Commit {
  readonly number: number;
  /** Number in `Call`. */
  readonly call: number;
  readonly time: number;
  readonly kind: 'commit' | 'pull-request';
  /** Short hash of a commit, or address of a pull request. Null for a commit that printed none. */
  readonly ref: string | null;
  readonly branch: string | null;
  readonly title: string | null;
}
