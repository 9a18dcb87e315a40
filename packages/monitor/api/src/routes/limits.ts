// The limits of subscriptions, and the context and cache of sessions, as agents report them.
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
 * The limits of the subscription that an agent uses, the shortest period first. After `resetsAt`,
 * `usedPercent` is that of a period that has ended.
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
 * How full the context of a session is, and when its prompt cache ends. After that, the next
 * request writes `tokens` to the cache again. At list prices, that costs `extraUsd` more.
 * `guessedUsd` repeats that amount if the model is new and priced like a relative.
 */
export type SessionGauges = Data<typeof SESSION_GAUGES>;

/** Schema of {@link Limits}. */
export const LIMITS = Type.Object({
  now: NUMBER,
  agents: Type.Array(AGENT_LIMITS),
  sessions: Type.Array(SESSION_GAUGES),
});
/** All figures that the agents on the machine of the collector have reported. */
export type Limits = Data<typeof LIMITS>;

/** Routes for limits. */
export const LIMIT_ROUTES = routeTable(
  defineRoute('GET /api/limits', {
    summary: 'the usage limits of each agent, and the context and cache of recent sessions',
    scope: 'observe',
    response: LIMITS,
  }),
);
