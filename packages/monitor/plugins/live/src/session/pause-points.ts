// The collector's side of `protocol/pause-point.ts` in `@aepkit/hook-client`.
import type { PauseResponse } from '@aepkit/hook-client/protocol';
import type { Preview } from '@aepkit/preview';
import { ignoreErrors } from '@aepkit/utils';

import type { SessionName } from '../shared/session-name.js';

/** A hook of a session at which its agent waits for the collector. */
export interface PausePointId extends SessionName {
  /** Name of the hook. Empty for a plugin, which waits before a tool call. */
  readonly hook: string;
}

/** An agent that has come to an armed pause point. */
export interface PausePointArrival extends Pick<PausePointId, 'hook'> {
  /** How long it may wait, in milliseconds. 0 if no person attends it. */
  readonly waitMs: number;
  /** Aborts when it no longer waits. */
  readonly signal: AbortSignal;
}

/** Decides whether the agent of a session passes its pause points. */
export interface PausePoints {
  isArmed(hook: string): boolean;
  /** Returns the verdict, within `waitMs`. Never rejects. */
  arrive(arrival: PausePointArrival): Promise<PauseResponse>;
  /** Returns the preview of an open request about the pause. */
  findPreview(request: string): Preview | undefined;
}

/** Returns the pause point that a ticket names. Undefined if the ticket is invalid. */
export function parseTicket(ticket: string): PausePointId | undefined {
  const [agent = '', hook = '', session] =
    ignoreErrors(() => ticket.split('/').map(decodeURIComponent)) ?? [];
  return session === undefined ? undefined : { agent, hook, session };
}
