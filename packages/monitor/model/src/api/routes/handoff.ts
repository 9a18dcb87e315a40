// The first prompt for an agent that takes over from another one.
import * as Type from 'typebox';

import { defineRoute, routeTable } from '../contract.js';
import { CONTENT } from '../schema.js';
import { SESSION_ID, string } from './parameters.js';

export const HANDOFF_ROUTES = routeTable(
  defineRoute('GET /api/sessions/{sessionId}/handoff', {
    summary:
      'a prompt of at most 8,000 characters that lets another agent take over. ' +
      'Known secrets are removed. `hasConversation` is false if none was saved',
    scope: 'control',
    parameters: { sessionId: SESSION_ID, agent: string('the agent that takes over') },
    response: Type.Object({ text: CONTENT, hasConversation: Type.Boolean() }),
  }),
);
