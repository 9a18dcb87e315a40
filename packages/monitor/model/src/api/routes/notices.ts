// What the owner should know even though nobody may be reading the log.
import * as Type from 'typebox';

import { defineRoute, routeTable } from '../contract.js';
import { EMPTY, METADATA, NUMBER } from '../schema.js';
import { string } from './parameters.js';

const NOTICE = Type.Object({
  id: METADATA,
  at: NUMBER,
  text: Type.String(),
  remedy: Type.String(),
});

export const NOTICE_ROUTES = routeTable(
  defineRoute('GET /api/notices', {
    summary:
      'what was lost or held back in the last week, and what to do about it. ' +
      'The list is empty for anyone but the owner',
    scope: 'observe',
    response: Type.Object({ notices: Type.Array(NOTICE) }),
  }),

  defineRoute('DELETE /api/notices/{id}', {
    summary: 'dismisses a notice',
    scope: 'owner',
    parameters: { id: string('`id` of the notice') },
    response: EMPTY,
  }),
);
