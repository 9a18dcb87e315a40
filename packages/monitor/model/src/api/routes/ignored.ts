import * as Type from 'typebox';

import { defineRoute, routeTable } from '../contract.js';
import { METADATA, nullable, NUMBER } from '../schema.js';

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

export const IGNORED_ROUTES = routeTable(
  defineRoute('GET /api/ignored', {
    summary: 'what this collector recently ignored or rejected, from whom, and why',
    scope: 'observe',
    response: Type.Object({ ignored: Type.Array(IGNORED_TOTAL) }),
  }),
);
