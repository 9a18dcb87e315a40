// The table of hooks that an adapter passes to `defineAdapter`.
import type { Decision, TerminalPrompt } from './hook-adapter.js';
import type { HookCall, PayloadNames } from './hook-call.js';
import type { EndedCalls, HookEvent } from './hook-event.js';

/** Returns the Events of one hook call. A mapping is pure and sees this call only. */
export type HookMapping = (
  call: HookCall,
) => HookEvent | readonly HookEvent[] | EndedCalls | undefined;

/** An adapter as a table. */
export interface AdapterSpec extends PayloadNames {
  /**
   * Name of the agent on every Event, and vendor token of its own types: lower-case letters,
   * digits, `-` and `_`.
   */
  readonly agent: string;
  /**
   * Events of each hook. A hook that is not listed becomes `x.{agent}.session.{hook}` with empty
   * data.
   */
  readonly hooks: Readonly<Record<string, HookMapping>>;
  /** Returns the working folder in a payload. Default: `cwd`. */
  readonly folder?: (payload: unknown) => string | undefined;
  /** Run that the agent names on a call. Default: none. */
  readonly run?: (call: HookCall) => string | undefined;
  /**
   * Whether a hook call always belongs to the run that `run` returns. Default false: it belongs to
   * the open run, if there is one. A new run then gets another id if it has the name of a run that
   * has ended.
   */
  readonly namedRuns?: boolean;
  /**
   * Whether the agent starts some runs without a hook call. The first tool call or end that names a
   * new run then starts it. Default false.
   */
  readonly unannouncedRuns?: boolean;
  /**
   * Tools whose calls, once allowed, either end immediately or are among the `commands` of an
   * observation. If a run is cancelled while such a call asks and does not run, the person has
   * denied it. Default: none.
   */
  readonly watchedTools?: readonly string[];
  /**
   * Id of the subagent that called the hook. Its turns and its end are not those of the
   * session. Default: the agent itself called it.
   */
  readonly subagent?: (call: HookCall) => string | undefined;
  /**
   * Whether subagents call the hooks for the end of a run, too, and nothing marks their calls. In
   * an observed session, a failure or an interruption then counts only if it comes from the
   * transcript. Default false.
   */
  readonly unmarkedSubagents?: boolean;
  /** When the hook was called, in milliseconds since 1970. Default, and if it is NaN: now. */
  readonly time?: (call: HookCall) => number | undefined;
  /** Hooks whose output answers a request of the agent. Default: none. */
  readonly requestHooks?: Readonly<Record<string, RequestHook>>;
}

/** A hook whose output answers a request of the agent. */
export interface RequestHook {
  readonly terminal: TerminalPrompt;
  /** When the terminal asks the requests of subagents. Default: the value of `terminal`. */
  readonly subagentTerminal?: TerminalPrompt;
  /** Returns whether the output counts for this call. Default: always. */
  readonly accepts?: (call: HookCall) => boolean;
  /** Returns what the hook prints, or undefined if the decision does not answer the request. */
  readonly output: (call: HookCall, decision: Decision) => string | undefined;
}
