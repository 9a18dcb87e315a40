// Types with which an adapter says how the next prompt of a person can reach its agent.

/**
 * The channels through which a reply reaches an agent that was started as usual. Its package can
 * export them as `replies`. The collector takes the first that works, in the order of these
 * members.
 */
export interface Replies {
  /** Whether the plugin of the adapter takes the message `{ type: 'prompt', text }`. */
  readonly plugin?: true;
  /** Returns a command of the agent that gives a running session a prompt. It gets no shell. */
  readonly command?: (session: string, text: string) => readonly [string, ...string[]];
  /**
   * Whether the agent ignores `command` while its latest turn is one that was stopped. The reply
   * then goes to the server of its `Steering`, or into the input of its `Startup`.
   */
  readonly stallsAfterStop?: true;
  /** How to type into the agent's terminal. This needs an `observe` that knows when it is idle. */
  readonly terminal?: TerminalInput;
  /** How to wake the agent with a note, which its model does not take for words of the person. */
  readonly note?: NoteHook;
}

/** The input line in the terminal of an agent. */
export interface TerminalInput {
  /**
   * Returns the visible text of the input, which is empty if nothing is typed. Undefined if keys
   * go to something else, such as a dialog, and for any screen that it doesn't recognize.
   */
  readonly read: (screen: Screen) => string | undefined;
  /** Keys that empty the input of an idle agent. */
  readonly clearKeys: readonly Keystroke[];
  /** Matches a reply that the agent would treat as a command, and not as a prompt. */
  readonly commands: RegExp;
  /**
   * Longest paste that the agent treats as typed text, in characters. It has at most one line.
   * Default: a text of any length can be one paste.
   */
  readonly maxPasteChars?: number;
}

/** Esc, or Ctrl with a lowercase letter, such as `C-c`. */
export type Keystroke = 'Escape' | `C-${string}`;

/** The visible part of a terminal. */
export interface Screen {
  /** The characters of each line. */
  readonly lines: readonly (readonly Cell[])[];
  /** Index of the line with the cursor. Undefined if the terminal doesn't tell. */
  readonly cursorLine: number | undefined;
  /** Its column, from 0. Undefined if the cursor is hidden, or if the terminal doesn't tell. */
  readonly cursorColumn?: number | undefined;
}

/** A character on a {@link Screen}. */
export interface Cell {
  readonly char: string;
  /** `faint` is dim or grey. `inverse` wins against the others. */
  readonly appearance: 'plain' | 'faint' | 'coloured' | 'inverse';
}

/**
 * A hook that waits in the background. It wakes its agent when it prints a note on standard error,
 * and ends with the exit code 2.
 */
export interface NoteHook {
  /** Hooks that start it. */
  readonly events: readonly string[];
  /** First version of the agent that is known not to wait for it. */
  readonly oldest: string;
  /**
   * Variable in which the agent gives a hook the id of its session. Other programs run the same
   * hooks, but would wait for this one. They do not set the variable.
   */
  readonly sessionVariable: string;
  /** Its longest life, in the unit of the agent. */
  readonly timeout: number;
  /** Further members of its entry in the settings. */
  readonly entry: Readonly<Record<string, string | boolean>>;
}
