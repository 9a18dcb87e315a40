import type { TerminalInput } from './replies.js';

/**
 * How aepkit starts an agent in a terminal. Its package can export this as `startup`. A prompt is
 * never an argument: it's pasted into `input`.
 */
export interface Startup {
  /** Name of its program. */
  readonly program: string;
  /** Returns the arguments that reopen a session. The id never looks like a flag. */
  readonly resumeArgs: (session: string) => readonly string[];
  /**
   * Returns the arguments that make it ask for permission, whatever its settings or an earlier run
   * of the session chose. They're added when a session is started remotely.
   *
   * @param readFile reads a file in the agent's own folder
   */
  readonly askingArgs: (readFile: (path: string) => string | undefined) => readonly string[];
  /** Variables that it needs to look the same in tmux. Default: none. */
  readonly env?: Readonly<Record<string, string>>;
  /** Its input line. `read` must not mistake a login or a trust dialog for it. */
  readonly input: TerminalInput;
}
