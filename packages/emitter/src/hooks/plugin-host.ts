import type { JsonValue } from '@aepkit/envelope';

import type { SessionCalls } from './session-calls.js';

/**
 * Connection of a plugin to aepkit. An agent without hook commands loads a plugin into its own process. Its package exports
 * `createPlugin(host)` from the entry `./plugin`, and `@aepkit/agents` provides the host. No method throws or waits for the collector.
 */
export interface PluginHost {
  /** Returns milliseconds since 1970. */
  now(): number;
  /** Creates the reporter of a session. */
  session(id: string): SessionCalls;
  /** Returns a handler for the agent that never fails and has no result, whatever `handler` does. */
  guard<Args extends unknown[]>(handler: (...args: Args) => unknown): (...args: Args) => Promise<void>;
  /** Adds a listener for answers that people give in aepkit. It gets the `reply` of the adapter, parsed. Returns a function that removes it. */
  onReply(listener: (reply: JsonValue) => unknown): () => void;
  /** Resolves when the calls so far will outlast this process, or after a second. */
  flush(): Promise<void>;
}
