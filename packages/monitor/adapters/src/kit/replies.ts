/**
 * The channels for delivering a reply to an agent that was started normally. Adapters can export
 * this as `replies`. The monitor tries them in the order listed here.
 */
export interface Replies {
  /** Set if the adapter's plugin handles `{ type: 'prompt', text }` messages. */
  readonly plugin?: true;
  /** Returns a command that sends a prompt to a running session. It's run without a shell. */
  readonly command?: (session: string, text: string) => readonly [string, ...string[]];
  /**
   * Set if the agent ignores `command` after an interrupted turn. The reply then goes through
   * `Steering.server` or `Startup.input` instead.
   */
  readonly stallsAfterStop?: true;
  /** How to type into the agent's terminal. Requires an `observe` that detects when it's idle. */
  readonly terminal?: TerminalInput;
}

/** The input line in an agent's terminal. */
export interface TerminalInput {
  /**
   * Returns the input's visible text, which may be empty. Returns undefined if something else has
   * focus, such as a dialog, or if the screen isn't recognized.
   */
  readonly read: (screen: Screen) => string | undefined;
  /** The keystrokes that clear an idle agent's input. */
  readonly clearKeys: readonly Keystroke[];
  /** Matches replies that the agent would treat as commands rather than prompts. */
  readonly commands: RegExp;
  /**
   * The longest single-line paste that the agent treats as typed text. Without this, any text is
   * pasted in one go.
   */
  readonly maxPasteChars?: number;
}

/**
 * Returns whether a screen belongs to the session with this name. An adapter must export this as
 * `showsSession` if its agent can switch to another conversation without reporting that. Nothing is
 * typed into its terminal unless this returns true.
 */
export type ShowsSession = (screen: Screen, name: string) => boolean;

/** Esc, or Ctrl with a lowercase letter, such as `C-c`. */
export type Keystroke = 'Escape' | `C-${string}`;

/** The visible part of a terminal. */
export interface Screen {
  /** The characters of each line. */
  readonly lines: readonly (readonly Cell[])[];
  /** The cursor's line index, if the terminal reports it. */
  readonly cursorLine: number | undefined;
  /** The cursor's zero-based column, if it's visible and the terminal reports it. */
  readonly cursorColumn?: number | undefined;
  /** The title that the program has set, if the terminal reports it. */
  readonly title?: string | undefined;
}

/** A character on a {@link Screen}. */
export interface Cell {
  readonly char: string;
  /** `faint` is dim or gray. `inverse` takes precedence over the others. */
  readonly appearance: 'plain' | 'faint' | 'coloured' | 'inverse';
}
