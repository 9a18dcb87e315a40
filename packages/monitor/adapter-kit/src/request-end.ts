import type { Observation } from './observation.js';

/**
 * Returns how an observation shows that the agent no longer waits for an answer to a request.
 * Undefined if it may still wait.
 */
export function findRequestEnd(
  { state, since, commands = [] }: Observation,
  { askedAt, isHeldBack, callId }: RequestFacts,
): 'answered' | 'dismissed' | undefined {
  if (state === 'gone') return 'dismissed';
  if (state === 'idle' && since > askedAt) return 'dismissed';
  // The terminal does not show this request yet, so nobody can have answered there.
  if (isHeldBack) return undefined;
  // A command that is older than the request may be asking for more rights.
  const hasStarted = commands.some(
    ({ value, startedAt }) => value === callId && startedAt > askedAt,
  );
  return hasStarted || (state === 'busy' && since > askedAt) ? 'answered' : undefined;
}

/** What {@link findRequestEnd} has to know of a request. */
export interface RequestFacts {
  /** Milliseconds since 1970. */
  readonly askedAt: number;
  /** Whether the terminal asks only after the hook has ended. Such a request has `expires_at`. */
  readonly isHeldBack: boolean;
  /** The agent's id of the tool call that it is about. */
  readonly callId?: string | undefined;
  /** Start of that call, in the same unit as `askedAt`. Only if nothing else has asked since. */
  readonly calledAt?: number | undefined;
}
