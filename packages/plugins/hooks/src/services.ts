// Services that tell other plugins about the agents on this machine.
import type { Gauges, HookRecord } from '@aepkit/adapter-kit';
import { defineService, type RouteHandler } from '@aepkit/plugin';

/** An agent, and its own id of a session. */
export type SessionName = Pick<HookRecord, 'agent' | 'session'>;

/** A session of the owner that the collector follows. */
export interface LiveSessionInfo {
  /** Process of the agent, for `@aepkit/agents/process`. It may have ended. */
  readonly process: string | undefined;
  /** Whether its capture level allows numbers. */
  readonly allowsNumbers: boolean;
}

/** Gets the latest figures in the transcript of a session. Must not throw. */
export type GaugeListener = (name: SessionName, gauges: Gauges) => void;

/** The sessions whose agents run on this machine. */
export interface LiveSessions {
  /** Returns undefined if the session has ended, or if no hook call of the owner has named it. */
  find(name: SessionName): LiveSessionInfo | undefined;
  onGauges(listener: GaugeListener): void;
}

/** See {@link LiveSessions}. Collectors that share a database have none. */
export const LIVE_SESSIONS = defineService<LiveSessions>('@aepkit/plugin-hooks/live-sessions');

/**
 * Adds a POST route to the socket in the hook folder, which only the owner can open. Call it in
 * `setup`. Windows has no such socket.
 */
export const HOOK_SOCKET = defineService<(path: string, handle: RouteHandler) => void>(
  '@aepkit/plugin-hooks/socket',
);
