// What aepkit needs from a terminal. tmux, Zellij and kitty each implement it in their own file.
import type { Keystroke, Screen } from '@aepkit/adapters/kit';
import type { Terminal } from '@aepkit/model/api';

/** A pane where an agent was in the foreground a moment ago. Don't cache it. */
export interface Pane {
  /** How the API describes it. */
  readonly terminal: Terminal;
  /** The shell command that attaches to it, or null if the terminal has none. */
  readonly attachCommand: string | null;
  /** Captures the screen. If this rejects, don't type into the pane. */
  read(): Promise<Snapshot>;
  /**
   * Sends each piece as a bracketed paste. Returns false if nothing was sent, because the pane has
   * changed since `snapshot`. Rejects if the terminal fails.
   */
  paste(pieces: readonly string[], snapshot: Snapshot): Promise<boolean>;
  /** Presses Enter, on the same terms as {@link Pane.paste}. */
  submit(snapshot: Snapshot): Promise<boolean>;
  /** Returns whether keys would reach the program in this pane, and no other. Never rejects. */
  acceptsKeys(): Promise<boolean>;
  /** Presses keys. Check {@link Pane.acceptsKeys} first. Rejects if the terminal fails. */
  press(keys: readonly Keystroke[]): Promise<void>;
  /** Brings the pane to the front. Returns false if no client is attached. May reject. */
  focus(): Promise<boolean>;
}

/** The pane of a session, in tmux, Zellij or kitty. */
export interface SessionPane extends Pane {
  /**
   * Reads the agent's current state, given a fresh screen. If it's undefined, the pane may be
   * showing a different session, so don't send it any input. Never throws.
   */
  readonly readState: (screen: Screen) => 'idle' | 'active' | undefined;
}

/** A pane's screen at one moment. */
export interface Snapshot extends Screen {
  /** An opaque value that changes when the cursor moves, or empty if the cursor isn't reported. */
  readonly cursor: string;
}

export interface ForegroundAgent {
  readonly pid: number;
  /** Its terminal device, such as `/dev/pts/3`. */
  readonly device: string;
  /** Reads its environment. The agent chooses these values, so they only say where to look. */
  readonly variable: (name: string) => string | undefined;
}

/** Returns the agent's pane, after checking that it owns the agent's device. May reject. */
export type PaneFinder = (agent: ForegroundAgent) => Promise<Pane | undefined>;

/**
 * Implements typing for a terminal that passes raw bytes on to a pane.
 *
 * @param write returns false if it has sent nothing
 */
export function typeAsBytes(
  write: (bytes: string) => Promise<boolean>,
): Pick<Pane, 'paste' | 'submit' | 'press'> {
  return {
    paste: (pieces) => write(pieces.map((piece) => `\x1b[200~${piece}\x1b[201~`).join('')),
    submit: () => write('\r'),
    async press(keys) {
      await write(keys.map(encodeKey).join(''));
    },
  };
}

function encodeKey(key: Keystroke): string {
  return key === 'Escape' ? '\x1b' : String.fromCharCode(key.charCodeAt('C-'.length) & 0x1f);
}
