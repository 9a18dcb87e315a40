import type {
  AdapterDefinition,
  Coverage,
  HookSettings,
  TranscriptFormat,
} from '@aepkit/adapter-kit';

import { HookError } from './errors.js';

/** Exports of an adapter package. */
export interface Agent {
  /** Turns hook calls of the agent into Events. */
  readonly adapter: AdapterDefinition;
  /** How the agent runs hooks. */
  readonly hookSettings: HookSettings;
  /** Limits of what aepkit sees of the agent. */
  readonly coverage: Coverage;
}

type Entry = readonly [
  name: string,
  load: () => Promise<Agent>,
  loadTranscript?: () => Promise<{ readonly transcript: TranscriptFormat }>,
];

/** Add an agent with one line here. */
export const REGISTRY: readonly Entry[] = [
  [
    'claude-code',
    () => import('@aepkit/adapter-claude-code'),
    () => import('@aepkit/adapter-claude-code/transcript'),
  ],
  [
    'codex',
    () => import('@aepkit/adapter-codex'),
    () => import('@aepkit/adapter-codex/transcript'),
  ],
  [
    'gemini-cli',
    () => import('@aepkit/adapter-gemini-cli'),
    () => import('@aepkit/adapter-gemini-cli/transcript'),
  ],
  [
    'opencode',
    () => import('@aepkit/adapter-opencode'),
    () => import('@aepkit/adapter-opencode/transcript'),
  ],
  ['pi', () => import('@aepkit/adapter-pi'), () => import('@aepkit/adapter-pi/transcript')],
  [
    'copilot-cli',
    () => import('@aepkit/adapter-copilot-cli'),
    () => import('@aepkit/adapter-copilot-cli/transcript'),
  ],
  [
    'cline',
    () => import('@aepkit/adapter-cline'),
    () => import('@aepkit/adapter-cline/transcript'),
  ],
  [
    'qwen-code',
    () => import('@aepkit/adapter-qwen-code'),
    () => import('@aepkit/adapter-qwen-code/transcript'),
  ],
];

/**
 * The agents that aepkit knows, by the name in `aep hook <name>`. Each value loads the package of
 * one agent, so that a hook call loads no other.
 */
export const AGENTS: ReadonlyMap<string, () => Promise<Agent>> = new Map(
  REGISTRY.map(([name, load]) => [name, load]),
);

/** Loads the package of an agent. Rejects with `HookError` `unsupported` if the name is unknown. */
export async function loadAgent(name: string): Promise<Agent> {
  const agent = await AGENTS.get(name)?.();
  if (agent === undefined) {
    throw new HookError(
      'unsupported',
      `unknown agent ${JSON.stringify(name)}. Known are ${[...AGENTS.keys()].join(', ')}`,
    );
  }
  return agent;
}

/** Returns what aepkit cannot see of an agent, as sentences for people. */
export function describeLimits({ missing, partly }: Coverage): string[] {
  // One sentence can explain several limits.
  return [...new Set([...Object.values(missing), ...Object.values(partly)])];
}
