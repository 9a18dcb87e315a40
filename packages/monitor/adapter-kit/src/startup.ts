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
  readonly remote: RemoteStart;
  /** Environment variables that the agent needs to render normally in tmux. */
  readonly env?: Readonly<Record<string, string>>;
  /** The agent's input line. `read` must not mistake a login or trust dialog for it. */
  readonly input: TerminalInput;
}

/** Safeguards that make starting from the page or a phone as safe as starting locally. */
export interface RemoteStart {
  /**
   * Files and folders that let a project run code or change permissions, such as `.mcp.json`.
   * They're checked in the working folder and its ancestors, and must be unchanged since a local
   * start.
   */
  readonly projectSettings: readonly string[];
  /** Where "Always allow" saves its rules, if that's inside the project. */
  readonly savedRules?: SavedRules;
  /** Matches restrictive flags that a remote start would drop, in the space-joined arguments. */
  readonly limitingFlags: RegExp;
  /** Returns the JSON or TOML files that `plan` needs, lowest precedence first. */
  readonly files: (place: StartPlace) => readonly string[];
  /** Substrings that identify the transcript lines that `plan` needs. */
  readonly transcriptMarks?: readonly string[];
  /** Decides how to make the agent ask for permission, without loosening any of its settings. */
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
  /** The account's settings folder. */
  readonly account: string;
  /** The main checkout. */
  readonly project: string;
  /** Every folder from the checkout's root down to the working folder. */
  readonly folders: readonly string[];
  readonly env: Readonly<Record<string, string | undefined>>;
}

/** What an agent would find if it started now. */
export interface StartSituation extends StartPlace {
  /** The `files` that exist, parsed and in the same order. */
  readonly layers: readonly { readonly file: string; readonly settings: unknown }[];
  readonly isResume: boolean;
  /**
   * The last line matching each of the `transcriptMarks`, parsed, oldest first. They come from the
   * session being resumed, or else from the user's last session in this checkout.
   */
  readonly earlier: readonly unknown[];
}

/** A way to start an agent, or the reason why there's none. */
export type StartPlan =
  | {
      readonly args: readonly string[];
      /**
       * The environment variables that its login and provider need. A trailing `*` is a wildcard.
       */
      readonly variables: readonly string[];
    }
  | {
      /** Completes the sentence "aepkit won't start it because", then says how to fix that. */
      readonly refusal: string;
    };
