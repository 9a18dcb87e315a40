// Agents call no hook for Esc, "No" or a crash. So the collector also looks at them.

/** State of an agent in one session, as far as that can be seen from outside. */
export interface Observation {
  /**
   * - `busy`: it works, and shows no dialog.
   * - `waiting`: it shows a dialog.
   * - `idle`: it waits for a prompt.
   * - `gone`: it has left the session.
   * - `unknown`: a source is missing or strange. Never guess another state.
   */
  readonly state: 'busy' | 'waiting' | 'idle' | 'gone' | 'unknown';
  /** Start of this state, in milliseconds since 1970. */
  readonly since: number;
  /** With `busy`: id of the run that it works on, if the source names it. */
  readonly run?: string | undefined;
  /** With `idle`: why the agent refused the latest prompt, as when a user's hook blocks it. */
  readonly refusal?: string | undefined;
  /** Commands that run now. Each `value` is the id of a tool call. Undefined: not known. */
  readonly commands?: readonly RunningCommand[] | undefined;
  /** With `busy`: whether the agent has ended its turn, and only its subagents work. */
  readonly hasBackgroundWork?: boolean | undefined;
  /** Whether the agent decides its permission prompts itself, so that they ask nobody. */
  readonly isReviewed?: boolean | undefined;
  /** Name that the person or the agent has given to the session. */
  readonly name?: string | undefined;
}

/** A child process of the agent. */
export interface RunningCommand {
  /** Value of the environment variable that was asked for. */
  readonly value: string;
  /** Milliseconds since 1970. */
  readonly startedAt: number;
}

/** Whether the latest turn of a transcript has ended, and since when, in ms since 1970. */
export interface TranscriptTurn {
  readonly isOpen: boolean;
  readonly since: number;
  /** Id of an open turn, as its hook calls name it. */
  readonly run?: string | undefined;
  /** Why the agent refused its prompt, if it did. */
  readonly refusal?: string;
  /** Ids of the subagents that work, if the transcript tells. */
  readonly subagents?: readonly string[];
  /** Whether the agent's own review decides the permission prompts of the turn. Default false. */
  readonly isReviewed?: boolean;
}

/** Sources that the collector can read for an adapter. No method throws. */
export interface Sources {
  readonly session: string;
  /** Id of the agent's process. Undefined if that is not known to run on this machine. */
  readonly pid: number | undefined;
  /** See `TranscriptReader.turn`. Undefined without a transcript. */
  readonly turn: TranscriptTurn | undefined;
  /**
   * Returns the last 256 KiB of a file, or undefined if it cannot be read.
   *
   * @param path relative to the folder with the settings of the agent
   */
  readFile(path: string): string | undefined;
  /**
   * Returns the children of the agent's process that have an environment variable. Returns
   * undefined unless a request is open, and on systems other than Linux.
   */
  findCommands(variable: string): readonly RunningCommand[] | undefined;
}

/**
 * Says what an agent does. The package of an agent can export one as `observe`. The collector calls
 * it twice a second for each live session. It also notices when the process has ended.
 */
export type Observe = (sources: Sources) => Observation;

/** The result of {@link Observe} if its sources say nothing. */
export const UNKNOWN: Observation = { state: 'unknown', since: 0 };
