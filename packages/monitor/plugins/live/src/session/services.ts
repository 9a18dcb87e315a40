// Services that tell other plugins about the agents on this machine.
import type { Gauges, Observation } from '@aepkit/adapter-kit';
import { defineService, type RouteHandler } from '@aepkit/plugin';

import type { SessionName } from '../shared/session-name.js';

/** A session of the owner that the collector follows. */
export interface LiveSessionInfo {
  /** Process of the agent, for `@aepkit/agents/process`. It may have ended. */
  readonly process: string | undefined;
  /** Whether it's open again in a terminal of ours, while its agent has yet to report that. */
  readonly isReopened?: boolean;
  /** Whether its capture level allows numbers. */
  readonly allowsNumbers: boolean;
  /** Whether its capture level allows the text of a request. */
  readonly allowsPreviews: boolean;
  /** Returns the `command` digest of a recent call that has ended: see `RecordedEvent.tool`. */
  readonly findCommandDigest: (callId: string) => string | undefined;
  /** Looks at the agent now. Never throws. */
  readonly observe: () => Observation;
  /** Returns a prompt as the history would store it. Undefined if that would have no text. */
  readonly lowerPrompt: (text: string) => string | undefined;
}

/** Gets the latest figures in the transcript of a session. Must not throw. */
export type GaugeListener = (name: SessionName, gauges: Gauges) => void;

/** The sessions whose agents run on this machine. */
export interface LiveSessions {
  /** Returns undefined if the session has ended, or if no hook call of the owner has named it. */
  find(name: SessionName): LiveSessionInfo | undefined;
  /** Returns the sessions that `find` knows. */
  list(): readonly SessionName[];
  onGauges(listener: GaugeListener): void;
}

/** See {@link LiveSessions}. Collectors that share a database have none. */
export const LIVE_SESSIONS = defineService<LiveSessions>('@aepkit/plugin-live/live-sessions');

/**
 * Adds a POST route to the socket in the hook folder, which only the owner can open. Call it in
 * `setup`. Windows has no such socket. Undefined if collectors share a database.
 */
export const HOOK_SOCKET = defineService<
  ((path: string, handle: RouteHandler) => void) | undefined
>('@aepkit/plugin-live/socket');

/** Follows an ended session again, in a process. Undefined if collectors share a database. */
export const REOPEN_SESSION = defineService<
  ((name: SessionName, process: string) => Promise<void>) | undefined
>('@aepkit/plugin-live/reopen');
