// How an agent can be stopped and paused from outside (AEP-0004 §5). Its adapter only declares the
// channels, and `@aepkit/monitor-plugins/live` uses them.
import type { JsonObject } from '@aepkit/envelope';

import type { AgentServer } from './agent-server.js';
import type { Keystroke, Screen } from './replies.js';

/** How long an agent can wait at a pause point: 30 minutes. */
export const MAX_PAUSE_S = 1800;

/** The `progress.status` subject for stopping, pausing and resuming. `phase` says which. */
export const STEERING = 'steering';

/** The stop reason shown to the model and in the terminal. */
export const STOP_REASON = 'Stopped from aepkit';

/**
 * The channels for stopping and pausing an agent. Adapters can export this as `steering`. Only
 * declare what you've tested against the real agent.
 */
export interface Steering {
  /** The hooks that block the agent, by name. */
  readonly pausePoints?: Readonly<Record<string, PausePoint>>;
  /**
   * Set if the adapter's plugin ends the turn on a `stop` message, and calls
   * `PluginHost.passPausePoint` before each tool call.
   */
  readonly plugin?: boolean;
  /**
   * Returns the keystrokes that interrupt a turn. Called every few seconds until the agent stops,
   * with `attempt` counting from 0. Omit it if no keystroke is safe.
   */
  readonly stopKeys?: (screen: Screen, attempt: number) => readonly Keystroke[];
  /**
   * Set if SIGTERM makes the agent report the end of its session and restore the terminal. Requires
   * an `observe` that returns `unknown` unless the process is running this exact session.
   */
  readonly quitsOnSigterm?: boolean;
  /** Set if a stop leaves a running command alone: what to type in the agent to end it. */
  readonly killCommand?: string;
  /** Set if an open session continues by itself after a limit that resets within this time. */
  readonly limitWaitMs?: number;
  /** The agent's server, if it has one that can interrupt turns. */
  readonly server?: AgentServer;
}

/** A hook where the monitor can stop or pause an agent. */
export interface PausePoint {
  /** Whether the hook comes before a tool call, and may wait for {@link MAX_PAUSE_S}. */
  readonly pauses?: boolean;
  /** Output that ends the turn. A call that is about to start must not run. */
  readonly stop?: JsonObject;
  /** Returns output that denies just this call. The model sees the reason and carries on. */
  readonly deny?: (reason: string) => JsonObject;
}

/** Returns Claude Code-style `PreToolUse` output that denies a call. */
export function denyCall(reason: string): JsonObject {
  return {
    hookSpecificOutput: {
      hookEventName: 'PreToolUse',
      permissionDecision: 'deny',
      permissionDecisionReason: reason,
    },
  };
}

/** Claude Code-style hook output that ends the turn. */
export const END_TURN: JsonObject = { continue: false, stopReason: STOP_REASON };

/** The hook name that stands for a plugin's pause point. */
export const PLUGIN_HOOK = '';

/** Returns the ticket that identifies a pause point. It never contains whitespace. */
export function formatTicket(point: Record<'agent' | 'hook' | 'session', string>): string {
  return [point.agent, point.hook, point.session].map(encodeURIComponent).join('/');
}
