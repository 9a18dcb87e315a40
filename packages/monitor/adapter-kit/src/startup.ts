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
  readonly remote: RemoteStart;
  /** Variables that it needs to look the same in tmux. Default: none. */
  readonly env?: Readonly<Record<string, string>>;
  /** Its input line. `read` must not mistake a login or a trust dialog for it. */
  readonly input: TerminalInput;
}

/** What keeps a start from the page or a phone as safe as one at the machine. */
export interface RemoteStart {
  /**
   * Files and folders with which a project can run code or change permissions, such as `.mcp.json`.
   * They count in the working folder and above it, and must be as they were at a local start.
   */
  readonly projectSettings: readonly string[];
  /** Where "Always allow" saves its rules. Default: outside the project. */
  readonly savedRules?: SavedRules;
  /** Matches a flag, in the arguments joined by spaces, whose limits a remote start would drop. */
  readonly limitingFlags: RegExp;
  /** Returns the JSON or TOML files that `plan` needs, in rising order of precedence. */
  readonly files: (place: StartPlace) => readonly string[];
  /** Texts that mark the lines of a transcript that `plan` needs. Default: none. */
  readonly transcriptMarks?: readonly string[];
  /** Returns how to start the agent so that it asks, without loosening any of its settings. */
  readonly plan: (situation: StartSituation) => StartPlan;
}

/** A list of allow rules in one of the `projectSettings`. */
export interface SavedRules {
  readonly file: string;
  /** Such as `['permissions', 'allow']`. */
  readonly list: readonly [section: string, name: string];
  /** Returns whether the agent's dialog could have offered a rule for a tool and its subject. */
  readonly isOffered: (rule: string, tool: string, subject: string) => boolean;
}

/** Where an agent is about to start. */
export interface StartPlace {
  /** Settings folder of its account. */
  readonly account: string;
  /** The main checkout. */
  readonly project: string;
  /** From the root of its own checkout down to the working folder. */
  readonly folders: readonly string[];
  readonly env: Readonly<Record<string, string | undefined>>;
}

/** What an agent would find if it started now. */
export interface StartSituation extends StartPlace {
  /** Those of its `files` that exist, in the same order. */
  readonly layers: readonly { readonly file: string; readonly settings: unknown }[];
  readonly isResume: boolean;
  /**
   * The last line with each of the `transcriptMarks`, parsed, oldest first. They come from the
   * resumed session, or else from the last one that the person started in this checkout.
   */
  readonly earlier: readonly unknown[];
}

/** A way to start an agent, or the reason why there's none. */
export type StartPlan =
  | {
      readonly args: readonly string[];
      /** Names of the variables for its login and provider. A final `*` matches any ending. */
      readonly variables: readonly string[];
    }
  | {
      /** Continues "aepkit won't start it because", and ends with the remedy. */
      readonly refusal: string;
    };
