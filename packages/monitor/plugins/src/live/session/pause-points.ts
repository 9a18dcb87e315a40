// The monitor's side of `protocol/pause-point.ts` in `@aepkit/agents/hook-client`.
import type { PauseResponse } from '@aepkit/agents/hook-client/protocol';
import { ignoreErrors } from '@aepkit/utils';

import type { SessionName } from '../shared/session-name.js';

/** A hook where a session's agent waits for the monitor. */
export interface PausePointId extends SessionName {
  /** The hook's name, or empty for a plugin, which waits before a tool call. */
  readonly hook: string;
}

/** An agent that has reached an armed pause point. */
export interface PausePointArrival extends Pick<PausePointId, 'hook'> {
  /** How long the agent can wait, or 0 if it's unattended. */
  readonly waitMs: number;
  /** Aborts when the agent stops waiting. */
  readonly signal: AbortSignal;
}

/** Decides whether an agent may pass its pause points. */
export interface PausePoints {
  isArmed(hook: string): boolean;
  /** Returns the verdict, within `waitMs`. Never rejects. */
  arrive(arrival: PausePointArrival): Promise<PauseResponse>;
}

/** Returns the pause point that a ticket names, or undefined if the ticket is invalid. */
export function parseTicket(ticket: string): PausePointId | undefined {
  const [agent = '', hook = '', session] =
    ignoreErrors(() => ticket.split('/').map(decodeURIComponent)) ?? [];
  return session === undefined ? undefined : { agent, hook, session };
}
