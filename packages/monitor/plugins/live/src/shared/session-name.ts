import type { HookRecord } from '@aepkit/adapter-kit';

/** An agent, and its own id of a session. */
export type SessionName = Pick<HookRecord, 'agent' | 'session'>;

/** Returns the key of a session in a map. The name of an agent has no space. */
export function toSessionKey({ agent, session }: SessionName): string {
  return `${agent} ${session}`;
}
