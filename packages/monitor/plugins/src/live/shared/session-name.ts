import type { HookRecord } from '@aepkit/adapters/kit';

/** Identifies a session by its agent and the agent's own id for it. */
export type SessionName = Pick<HookRecord, 'agent' | 'session'>;

/** Returns a map key, which is unambiguous because agent names contain no spaces. */
export function toSessionKey({ agent, session }: SessionName): string {
  return `${agent} ${session}`;
}
