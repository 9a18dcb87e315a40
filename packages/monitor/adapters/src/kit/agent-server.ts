// Some agents run their turns in a server, which offers more control than hooks do. The adapter
// implements the protocol, and `@aepkit/monitor-plugins/live` manages the connection.
import type { JsonObject } from '@aepkit/envelope';

import type { Decision } from './adapter-types.js';

/** A server that speaks JSON-RPC over a WebSocket on a Unix socket. */
export interface AgentServer {
  /** The socket path, relative to the agent's settings folder. */
  readonly socket: string;
  /** Performs the handshake, and returns whether this server is running the session. */
  readonly runs: (call: CallServer, session: string) => Promise<boolean>;
  /** Interrupts a turn. Called after `runs`, on the same connection. */
  readonly stop: (call: CallServer, session: string, run: string) => Promise<unknown>;
  /** Starts a turn in an idle session, using that session's settings. Also called after `runs`. */
  readonly startTurn?: (call: CallServer, session: string, prompt: string) => Promise<unknown>;
  /** Omit this if the server doesn't report permission prompts. */
  readonly prompts?: ServerPrompts;
}

/**
 * Makes a JSON-RPC call and resolves to its result.
 *
 * @throws Error if the server returns an error, or the call times out
 */
export type CallServer = (method: string, params: JsonObject) => Promise<unknown>;

/** An open connection to an {@link AgentServer}. */
export interface ServerConnection {
  readonly call: CallServer;
  /** Responds to a request from the server. */
  readonly respond: (id: number | string, result: JsonObject) => void;
  /** Requests and notifications from the server. Iteration throws when the connection closes. */
  readonly messages: AsyncIterable<unknown>;
}

/** How to watch and answer a session's permission prompts through its server. */
export interface ServerPrompts {
  /** Returns whether `watch` is expected to yield the prompt that a hook call announces. */
  readonly canAnswer: (payload: unknown) => boolean;
  /**
   * Yields the current state and then every change, for as long as the session is working. Called
   * after `runs`, on the same connection.
   *
   * @throws TypeError if the server's format isn't recognized
   */
  readonly watch: (connection: ServerConnection, session: string) => AsyncIterable<PromptState>;
}

/** What a session is currently asking the user. */
export interface PromptState {
  /** Whether any permission prompt is open, including those left out of `prompts`. */
  readonly isWaiting: boolean;
  readonly prompts: readonly ServerPrompt[];
}

/** A permission prompt in the terminal that can also be answered through the server. */
export interface ServerPrompt {
  /** Stable across connections. */
  readonly id: string;
  /** When it was asked, in milliseconds since 1970. */
  readonly time: number;
  /**
   * The prompt, expressed as a hook call. Build it only from what the server reports: real hook
   * calls can be forged, so the user could end up allowing something they haven't seen.
   */
  readonly payload: JsonObject;
  readonly answer: (decision: Decision) => Promise<void>;
}
