import { ADAPTERS, type Agent } from '@aepkit/adapters';
import type { Coverage } from '@aepkit/adapters/kit';

import { HookError } from './errors.js';

export type { Agent };

/**
 * The supported agents, by the name in `aep hook <name>`. Adapters load lazily, so a hook call only
 * pays for its own.
 */
export const AGENTS: ReadonlyMap<string, () => Promise<Agent>> = new Map(
  ADAPTERS.map(({ name, load }) => [name, load]),
);

/** @throws {@link HookError} `unsupported` if the agent is unknown */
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

/** Returns whether an agent can be stopped, and whether it can be paused. */
export function findAbilities({ steering = {} }: Agent): { stops: boolean; pauses: boolean } {
  const { plugin = false, stopKeys, server } = steering;
  const pausePoints = Object.values(steering.pausePoints ?? {});
  const hasOutput = pausePoints.some(({ stop }) => stop !== undefined);
  return {
    stops: plugin || hasOutput || stopKeys !== undefined || server !== undefined,
    pauses: plugin || pausePoints.some(({ pauses }) => pauses === true),
  };
}

/** Returns user-facing sentences about the gaps in aepkit's support for an agent. */
export function describeLimits({ missing, partly }: Coverage): string[] {
  // One sentence can explain several limits.
  return [...new Set([...Object.values(missing), ...Object.values(partly)])];
}
