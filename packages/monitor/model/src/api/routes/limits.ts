// Subscription limits and per-session context and cache usage, as reported by agents.
import * as Type from 'typebox';

import { defineRoute, routeTable } from '../contract.js';
import { type Data, METADATA, nullable, NUMBER, NUMBER_OR_NULL } from '../schema.js';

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
  cache: nullable(
    Type.Object({ endsAt: NUMBER, tokens: NUMBER, extraUsd: NUMBER_OR_NULL, guessedUsd: NUMBER }),
  ),
});
/**
 * How full a session's context is, and when its prompt cache expires. After that, the next request
 * rewrites `tokens` to the cache, which costs `extraUsd` more at list prices. `guessedUsd` repeats
 * that amount if the model is unlisted and priced like a related one.
 */
export type SessionGauges = Data<typeof SESSION_GAUGES>;

const LIMITS = Type.Object({
  now: NUMBER,
  agents: Type.Array(AGENT_LIMITS),
  sessions: Type.Array(SESSION_GAUGES),
});
/** Everything reported by the agents on the collector's machine. */
export type Limits = Data<typeof LIMITS>;

export const LIMIT_ROUTES = routeTable(
  defineRoute('GET /api/limits', {
    summary: 'the usage limits of each agent, and the context and cache of recent sessions',
    scope: 'observe',
    response: LIMITS,
  }),
);
