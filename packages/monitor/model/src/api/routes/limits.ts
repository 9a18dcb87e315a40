// Subscription limits and per-session context usage, as reported by agents.
import * as Type from 'typebox';

import { defineRoute, routeTable } from '../contract.js';
import { type Data, METADATA, NUMBER, NUMBER_OR_NULL } from '../schema.js';

const AGENT_LIMITS = Type.Object({
  agent: METADATA,
  title: METADATA,
  updatedAt: NUMBER,
  limits: Type.Array(Type.Object({ windowMs: NUMBER, usedPercent: NUMBER, resetsAt: NUMBER })),
});
/**
 * An agent's subscription limits, shortest window first. `usedPercent` is stale after `resetsAt`.
 */
export type AgentLimits = Data<typeof AGENT_LIMITS>;

const SESSION_GAUGES = Type.Object({
  agent: METADATA,
  session: METADATA,
  contextPercent: NUMBER_OR_NULL,
});
/** How full a session's context is. */
export type SessionGauges = Data<typeof SESSION_GAUGES>;

const LIMITS = Type.Object({
  now: NUMBER,
  agents: Type.Array(AGENT_LIMITS),
  sessions: Type.Array(SESSION_GAUGES),
});
/** Everything reported by the agents on the monitor's machine. */
export type Limits = Data<typeof LIMITS>;

export const LIMIT_ROUTES = routeTable(
  defineRoute('GET /api/limits', {
    summary: 'the usage limits of each agent, and the context size of recent sessions',
    scope: 'observe',
    response: LIMITS,
  }),
);
