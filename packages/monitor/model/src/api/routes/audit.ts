import * as Type from 'typebox';

import { defineRoute, routeTable } from '../contract.js';
import { type Data, NUMBER } from '../schema.js';

const AUDIT_ENTRY = Type.Object({
  at: NUMBER,
  outcome: Type.Enum(['done', 'rejected']),
  by: Type.String(),
  text: Type.String(),
});
/** A change to the monitor, or a rejected attempt. `by` and `text` are human-readable. */
export type AuditEntry = Data<typeof AUDIT_ENTRY>;

export const AUDIT_ROUTES = routeTable(
  defineRoute('GET /api/audit', {
    summary:
      'the latest 100 changes to keys, tokens, settings, hooks and history, ' +
      'up to 100 more by other callers, and 100 rejected attempts. The newest come first',
    scope: 'owner',
    response: Type.Object({ entries: Type.Array(AUDIT_ENTRY) }),
  }),
);
