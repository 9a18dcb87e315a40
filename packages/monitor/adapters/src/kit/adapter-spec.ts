import type { Decision, TerminalPrompt } from './adapter-types.js';
import type { HookCall, PayloadNames } from './hook-call.js';
import type { EndedCalls, HookEvent } from './hook-event.js';

/** Maps one hook call to Events. Mappings are pure, and have no access to session state. */
export type HookMapping = (
  call: HookCall,
) => HookEvent | readonly HookEvent[] | EndedCalls | undefined;

/** A declarative description of an adapter. */
export interface AdapterSpec extends PayloadNames {
  /**
   * The agent's name on every Event, and the vendor token in its own types. May contain lowercase
   * letters, digits, `-` and `_`.
   */
  readonly agent: string;
  /** A mapping for each hook. Unlisted hooks become `x.{agent}.session.{hook}`, with empty data. */
  readonly hooks: Readonly<Record<string, HookMapping>>;
  /**
   * Returns a payload's working folder.
   *
   * @defaultValue the payload's `cwd`
   */
  readonly folder?: (payload: unknown) => string | undefined;
  /** Returns the agent's own run id for a call, if it has one. */
  readonly run?: (call: HookCall) => string | undefined;
  /**
   * Whether a hook call always belongs to the run that `run` returns. Otherwise the open run takes
   * precedence, and a new run that reuses an ended run's id is given a fresh one.
   *
   * @defaultValue false
   */
  readonly namedRuns?: boolean;
  /**
   * Whether the agent starts some runs without firing a hook. Such a run starts at the first tool
   * call or end that refers to it.
   *
   * @defaultValue false
   */
  readonly unannouncedRuns?: boolean;
  /**
   * Tools whose calls, once allowed, either finish immediately or show up in an observation's
   * `commands`. If a run is cancelled while such a call awaits permission and isn't running, we
   * infer that the user denied it.
   */
  readonly watchedTools?: readonly string[];
  /**
   * Returns the id of the subagent that fired the hook, or undefined for the main agent. A subagent
   * can't start or end the session or its turns.
   */
  readonly subagent?: (call: HookCall) => string | undefined;
  /**
   * Whether subagents also fire the end-of-run hooks, indistinguishably from the main agent. In an
   * observed session, failures and interruptions are then taken only from the transcript.
   *
   * @defaultValue false
   */
  readonly unmarkedSubagents?: boolean;
  /**
   * Returns when the hook fired, in milliseconds since 1970. Falls back to the current time if
   * undefined or NaN.
   */
  readonly time?: (call: HookCall) => number | undefined;
  /** Hooks whose output can answer a request. */
  readonly requestHooks?: Readonly<Record<string, RequestHook>>;
}

/** A hook whose output can answer a request. */
export interface RequestHook {
  readonly terminal: TerminalPrompt;
  /**
   * When the terminal shows a subagent's requests.
   *
   * @defaultValue the value of `terminal`
   */
  readonly subagentTerminal?: TerminalPrompt;
  /** Returns false if the agent would ignore the output for this call. */
  readonly accepts?: (call: HookCall) => boolean;
  /** Returns what the hook prints, or undefined if the decision does not answer the request. */
  readonly output: (call: HookCall, decision: Decision) => string | undefined;
}
