// How an agent can be stopped and paused from outside (AEP-0004 §5). Its adapter only declares the
// channels, and `@aepkit/plugin-live` uses them.
import type { JsonObject } from '@aepkit/envelope';

import type { AgentServer } from './agent-server.js';
import type { Keystroke, Screen } from './replies.js';

/** Longest time that an agent waits at a pause point, in seconds: 30 minutes. */
export const MAX_PAUSE_S = 1800;

/** Subject of a `progress.status` whose `phase` says that an agent stops, pauses or continues. */
export const STEERING = 'steering';

/** Reason for a stop, for the model and the terminal. */
export const STOP_REASON = 'Stopped from aepkit';

/**
 * The channels that stop and pause an agent. Its package can export one as `steering`. Declare only
 * what you have tried with the real agent.
 */
export interface Steering {
  /** Hooks for whose output the agent waits, by name. Default: none. */
  readonly pausePoints?: Readonly<Record<string, PausePoint>>;
  /**
   * Whether the plugin of the adapter ends the turn at the message `stop`, and calls
   * `PluginHost.passPausePoint` before each tool call. Default false.
   */
  readonly plugin?: boolean;
  /**
   * Returns the keys that end a turn in the terminal. While the agent keeps working, it's called
   * every few seconds, with `attempt` counting up from 0. Default: no key is safe.
   */
  readonly stopKeys?: (screen: Screen, attempt: number) => readonly Keystroke[];
  /**
   * Whether SIGTERM makes it report the end of its session and restore its terminal. This needs an
   * `observe` that says `unknown` unless the process runs this very session. Default false.
   */
  readonly quitsOnSigterm?: boolean;
  /** A server of the agent that can end the turns that it runs. Default: none. */
  readonly server?: AgentServer;
}

/** A hook at which the collector can stop an agent, or let it wait. */
export interface PausePoint {
  /** Whether the hook comes before a tool call, and may wait for {@link MAX_PAUSE_S}. */
  readonly pauses?: boolean;
  /** Output that ends the turn. A call that is about to start must not run. */
  readonly stop?: JsonObject;
  /** Returns output that denies only the call. The model reads the reason, and works on. */
  readonly deny?: (reason: string) => JsonObject;
}

/** Returns output of `PreToolUse` that denies a call, in the form that Claude Code introduced. */
export function denyCall(reason: string): JsonObject {
  return {
    hookSpecificOutput: {
      hookEventName: 'PreToolUse',
      permissionDecision: 'deny',
      permissionDecisionReason: reason,
    },
  };
}

/** Output that ends a turn, in the form that Claude Code has introduced. */
export const END_TURN: JsonObject = { continue: false, stopReason: STOP_REASON };
