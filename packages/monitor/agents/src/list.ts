import type { Coverage } from '@aepkit/adapter-kit';
import { ADAPTERS, type Agent } from '@aepkit/adapters';

import { HookError } from './errors.js';

export type { Agent };

/**
 * The agents that aepkit knows, by the name in `aep hook <name>`. Each value loads the adapter of
 * one agent, so that a hook call loads no other.
 */
export const AGENTS: ReadonlyMap<string, () => Promise<Agent>> = new Map(
  ADAPTERS.map(({ name, load }) => [name, load]),
);

/** Loads the adapter of an agent. Rejects with `HookError` `unsupported` if the name is unknown. */
export async function loadAgent(name: string): Promise<Agent> {
  const agent = await AGENTS.get(name)?.();
  if (agent === undefined) {
    throw new HookError(
      'unsupported',
      `unknown agent ${JSON.stringify(name)}. Supported agents: ${[...AGENTS.keys()].join(', ')}`,
    );
  }
  return agent;
}

const UNTRIED = 'This integration is based on documentation. We have not tried it yet.';

/** Returns whether an agent has any way to be stopped, and any to be paused. */
export function findAbilities({ steering = {} }: Agent): { stops: boolean; pauses: boolean } {
  const { plugin = false, stopKeys, server } = steering;
  const pausePoints = Object.values(steering.pausePoints ?? {});
  const hasOutput = pausePoints.some(({ stop }) => stop !== undefined);
  return {
    stops: plugin || hasOutput || stopKeys !== undefined || server !== undefined,
    pauses: plugin || pausePoints.some(({ pauses }) => pauses === true),
  };
}

/** Returns what aepkit cannot see of an agent, as sentences for people. */
export function describeLimits({ recordedVersion, missing, partly }: Coverage): string[] {
  const untried = recordedVersion === undefined ? [UNTRIED] : [];
  // One sentence can explain several limits.
  return [...new Set([...untried, ...Object.values(missing), ...Object.values(partly)])];
}
