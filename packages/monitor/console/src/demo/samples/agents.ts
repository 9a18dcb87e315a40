// The demo's agents and their usage limits.
import type { KnownAgent, Limits } from '@aepkit/model/api';

import { HOUR_MS } from '../../lib/format.js';

export const CLAUDE = { agent: 'claude-code', title: 'Claude Code', model: 'claude-opus-4-5' };
export const CODEX = { agent: 'codex', title: 'Codex', model: 'gpt-5-codex' };
export const OPENCODE = { agent: 'opencode', title: 'OpenCode', model: 'claude-sonnet-4-5' };

export const AGENTS: KnownAgent[] = [CLAUDE, CODEX, OPENCODE].map(({ agent, title }) => ({
  agent,
  title,
  limits: [],
  answers: 'on' as const,
  heldRequests: {},
  canStop: true,
}));

/** @param start when the demo began */
export function createLimits(start: number): Omit<Limits, 'now'> {
  const hour = start - (start % HOUR_MS);
  const limit = (hours: number, usedPercent: number, hoursLeft: number) => ({
    windowMs: hours * HOUR_MS,
    usedPercent,
    resetsAt: hour + hoursLeft * HOUR_MS,
  });
  const agents = [
    { ...CLAUDE, limits: [limit(5, 58, 2), limit(168, 61, 50)] },
    { ...CODEX, limits: [limit(5, 22, 4), limit(168, 34, 90)] },
  ];
  return { agents: agents.map((each) => ({ ...each, updatedAt: start })), sessions: [] };
}
