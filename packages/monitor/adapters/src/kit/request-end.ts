import type { Observation } from './observation.js';

/** Infers from an observation how a request ended, or returns undefined if it may still be open. */
export function findRequestEnd(
  { state, since, commands = [] }: Observation,
  { askedAt, isHeldBack, callId }: RequestFacts,
): 'answered' | 'dismissed' | undefined {
  if (state === 'gone') return 'dismissed';
  if (state === 'idle' && since > askedAt) return 'dismissed';
  // The terminal isn't showing this request yet, so nobody can have answered there.
  if (isHeldBack) return undefined;
  // A command that predates the request may be asking for extra permissions.
  const hasStarted = commands.some(
    ({ value, startedAt }) => value === callId && startedAt > askedAt,
  );
  return hasStarted || (state === 'busy' && since > askedAt) ? 'answered' : undefined;
}

export interface RequestFacts {
  /** Milliseconds since 1970. */
  readonly askedAt: number;
  /** Whether the terminal only prompts after the hook exits. Such requests have `expires_at`. */
  readonly isHeldBack: boolean;
  /** The agent's id for the related tool call. */
  readonly callId?: string | undefined;
  /** When that call started, provided that there's been no other request since. */
  readonly calledAt?: number | undefined;
}
