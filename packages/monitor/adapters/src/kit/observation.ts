// Agents fire no hook for Esc, "No" or a crash, so the monitor also observes them directly.

/** An agent's state in one session, as seen from outside. */
export interface Observation {
  /**
   * - `busy`: working, with no dialog open.
   * - `waiting`: showing a dialog.
   * - `idle`: waiting for a prompt.
   * - `gone`: no longer in the session.
   * - `unknown`: a source is missing or unrecognized. Use this rather than guessing.
   */
  readonly state: 'busy' | 'waiting' | 'idle' | 'gone' | 'unknown';
  /** When this state began, in milliseconds since 1970. */
  readonly since: number;
  /** When `busy`, the current run's id, if the source has it. */
  readonly run?: string | undefined;
  /** When `idle`, why the latest prompt was refused, for example by one of the user's hooks. */
  readonly refusal?: string | undefined;
  /** The running commands, if known. Each `value` is a tool call id. */
  readonly commands?: readonly RunningCommand[] | undefined;
  /** When `busy`, whether the agent has ended its turn and only subagents are still working. */
  readonly hasBackgroundWork?: boolean | undefined;
  /** Whether the agent reviews its own permission prompts instead of asking the user. */
  readonly isReviewed?: boolean | undefined;
  /** The session's name, as set by the user or the agent. */
  readonly name?: string | undefined;
  /** Whether another open session has the same name, so a title could mean either. */
  readonly isNameShared?: boolean | undefined;
  /** When `gone`, whether the conversation continues in another session. */
  readonly hasMoved?: boolean | undefined;
  /** When `gone`, whether another process still has the session open. Set by the monitor. */
  readonly isOpenElsewhere?: boolean | undefined;
  /** Whether the session has no terminal of its own, but any terminal can attach to it. */
  readonly isInBackground?: boolean | undefined;
}

/** A child process of the agent. */
export interface RunningCommand {
  /** The value of the requested environment variable. */
  readonly value: string;
  /** Milliseconds since 1970. */
  readonly startedAt: number;
}

/** The state of a transcript's latest turn. `since` is in milliseconds since 1970. */
export interface TranscriptTurn {
  readonly isOpen: boolean;
  readonly since: number;
  /** The id that hook calls use for the open turn. */
  readonly run?: string | undefined;
  /** Why the agent refused its prompt, if it did. */
  readonly refusal?: string;
  /** The ids of active subagents, if the transcript tracks them. */
  readonly subagents?: readonly string[];
  /** Set if the agent's automatic review decides this turn's permission prompts. */
  readonly isReviewed?: boolean;
}

/** Sources that the monitor can read for an adapter. No method throws. */
export interface Sources {
  readonly session: string;
  /** The agent's process id, if it's known to be running on this machine. */
  readonly pid: number | undefined;
  /** The latest turn in the transcript, if there is one. */
  readonly turn: TranscriptTurn | undefined;
  /**
   * Returns the last 256 KiB of a file, or undefined if it's unreadable.
   *
   * @param path relative to the agent's settings folder
   */
  readFile(path: string): string | undefined;
  /**
   * Returns the agent's child processes that have this environment variable. Only available on
   * Linux, and only while a request is open.
   */
  findCommands(variable: string): readonly RunningCommand[] | undefined;
}

/**
 * Reports what an agent is doing. Adapters can export this as `observe`. The monitor calls it
 * twice a second for each live session, and detects process exits by itself.
 */
export type Observe = (sources: Sources) => Observation;

/** What {@link Observe} returns when its sources are inconclusive. */
export const UNKNOWN: Observation = { state: 'unknown', since: 0 };
