import * as Type from 'typebox';

import { defineRoute, routeTable } from '../contract.js';
import { type Data, METADATA, nullable, NUMBER } from '../schema.js';

const IGNORED_TOTAL = Type.Object({
  sender: METADATA,
  origin: nullable(METADATA),
  unit: METADATA,
  count: NUMBER,
  reason: METADATA,
  example: nullable(METADATA),
  remedy: nullable(METADATA),
  at: NUMBER,
});

export type IgnoredTotal = Data<typeof IGNORED_TOTAL>;

const CONNECTED_PEER = Type.Object({
  id: METADATA,
  sender: METADATA,
  origin: METADATA,
  role: Type.Enum(['emitter', 'consumer', 'both']),
  authenticated: Type.Boolean(),
  accepts: Type.Array(METADATA),
  claims: NUMBER,
  subscriptions: NUMBER,
  queuedBytes: NUMBER,
  isBehind: Type.Boolean(),
  dropped: NUMBER,
});

export type ConnectedPeer = Data<typeof CONNECTED_PEER>;

export const IGNORED_ROUTES = routeTable(
  defineRoute('GET /api/ignored', {
    summary: 'what this monitor recently ignored or rejected, from whom, and why',
    scope: 'observe',
    response: Type.Object({ ignored: Type.Array(IGNORED_TOTAL) }),
  }),
  defineRoute('GET /api/connections', {
    summary: 'up to 100 connected emitters and consumers, those that are furthest behind first',
    scope: 'observe',
    response: Type.Object({ connections: Type.Array(CONNECTED_PEER), total: NUMBER }),
  }),
);
