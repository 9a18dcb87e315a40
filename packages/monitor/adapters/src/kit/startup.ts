import type { TerminalInput } from './replies.js';

/**
 * How aepkit starts an agent in a terminal. Adapters can export this as `startup`. Prompts are
 * always pasted into `input`, never passed as arguments.
 */
export interface Startup {
  /** The executable's name. */
  readonly program: string;
  /** Returns the arguments that reopen a session. The id never looks like a flag. */
  readonly resumeArgs: (session: string) => readonly string[];
  /** Environment variables that the agent needs to render normally in tmux. */
  readonly env?: Readonly<Record<string, string>>;
  /** The agent's input line. `read` must not mistake a login or trust dialog for it. */
  readonly input: TerminalInput;
}
