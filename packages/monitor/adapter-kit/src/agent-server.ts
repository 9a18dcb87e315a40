// Some agents run their turns in a server, which can be asked and told what no hook can. An adapter
// speaks its protocol, and `@aepkit/plugin-live` makes the connection.
import type { JsonObject } from '@aepkit/envelope';

import type { Decision } from './hook-adapter.js';

/** A server that speaks JSON-RPC over a WebSocket on a Unix socket. */
export interface AgentServer {
  /** Path of the socket, relative to the folder with the settings of the agent. */
  readonly socket: string;
  /** Opens the connection, and returns whether this server runs a session. */
  readonly runs: (call: CallServer, session: string) => Promise<boolean>;
  /** Ends a turn. It is called after `runs`, on the same connection. */
  readonly stop: (call: CallServer, session: string, run: string) => Promise<unknown>;
  /** Starts a turn in an idle session, with that session's settings. It is called like `stop`. */
  readonly startTurn?: (call: CallServer, session: string, prompt: string) => Promise<unknown>;
  /** Default: the server doesn't tell when a person is asked. */
  readonly prompts?: ServerPrompts;
}

/** Sends a request, and returns its result. Rejects after an error, or if none comes in time. */
export type CallServer = (method: string, params: JsonObject) => Promise<unknown>;

/** An open connection to an {@link AgentServer}. */
export interface ServerConnection {
  readonly call: CallServer;
  /** Responds to a request of the server. */
  readonly respond: (id: number | string, result: JsonObject) => void;
  /** The server's own requests and notifications. It throws when the connection ends. */
  readonly messages: AsyncIterable<unknown>;
}

/** How a server shows the permission prompts of a session, and takes answers to them. */
export interface ServerPrompts {
  /** Returns whether `watch` usually yields the prompt that a hook call announces. */
  readonly canAnswer: (payload: unknown) => boolean;
  /**
   * While the session works, yields the present state and then each change. It is called after
   * `runs`, on the same connection. Throws if the server's format is unknown.
   */
  readonly watch: (connection: ServerConnection, session: string) => AsyncIterable<PromptState>;
}

/** What a session asks a person right now. */
export interface PromptState {
  /** Whether any permission prompt is open, also one that `prompts` lacks. */
  readonly isWaiting: boolean;
  readonly prompts: readonly ServerPrompt[];
}

/** A permission prompt that the terminal shows, and that the server takes an answer to. */
export interface ServerPrompt {
  /** The same on every connection. */
  readonly id: string;
  /** When it was asked, in milliseconds since 1970. */
  readonly time: number;
  /**
   * The prompt as a hook call. It must be made of what the server says alone: a hook call can be
   * forged, and the answer would then allow something that the person hasn't seen.
   */
  readonly payload: JsonObject;
  readonly answer: (decision: Decision) => Promise<void>;
}
