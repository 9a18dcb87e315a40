import { type Agent, AGENTS } from '@aepkit/agents';

export function loadAgents(): Promise<Agent[]> {
  return Promise.all(Array.from(AGENTS.values(), (load) => load()));
}

/** Returns undefined for an agent without an adapter. Senders can use any name. */
export async function tryLoadAgent(name: string): Promise<Agent | undefined> {
  return await AGENTS.get(name)?.();
}
