import type { JsonObject, JsonValue } from '@aepkit/envelope';

import type { SessionCalls } from './session-calls.js';

/** A message from the monitor to a plugin. For example, `stop` asks it to end the turn. */
export interface PluginMessage extends JsonObject {
  readonly type: string;
  readonly session: string;
}

/**
 * A plugin's connection to aepkit. Agents without hook commands load a plugin into their own
 * process instead: the adapter exports `createPlugin(host)` from `./plugin`, and `@aepkit/agents`
 * provides the host. No method throws, and only `passPausePoint` waits for the monitor.
 */
export interface PluginHost {
  /** Returns the current time in milliseconds since 1970. */
  now(): number;
  /** Creates a reporter for a session. */
  session(id: string): SessionCalls;
  /** Wraps a handler so that the agent never sees its errors or its return value. */
  guard<Args extends unknown[]>(
    handler: (...args: Args) => unknown,
  ): (...args: Args) => Promise<void>;
  /**
   * Subscribes to decisions made in aepkit, and returns an unsubscribe function. The listener
   * receives the adapter's `output`, parsed.
   */
  onOutput(listener: (output: JsonValue) => unknown): () => void;
  /**
   * Subscribes to the monitor's messages, and returns an unsubscribe function. A session receives
   * messages between its `SessionStart` and its `SessionEnd`.
   */
  onMessage(listener: (message: PluginMessage) => unknown): () => void;
  /**
   * Call this before running a tool. It resolves immediately unless the session is paused or
   * stopped, or has reported a Git command that a guardrail may hold. Requires an
   * {@link onMessage} listener.
   *
   * @returns undefined if the tool may run, or else the reason to give the model
   */
  passPausePoint(session: string): Promise<string | undefined>;
  /**
   * Resolves once all calls so far have been written to the hook command, so that the agent can
   * exit without losing them. Gives up after a second.
   */
  flush(): Promise<void>;
}
