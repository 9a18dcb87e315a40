// Ending a session, and what `aep resume` could carry on. No route starts an agent.
import * as Type from 'typebox';

import { defineRoute, routeTable } from '../contract.js';
import { EMPTY, METADATA, nullable, NUMBER } from '../schema.js';
import { SESSION_ID, string } from './parameters.js';

export const LAUNCH_ROUTES = routeTable(
  defineRoute('GET /api/interrupted', {
    summary: 'the sessions that a reboot or a crash ended, until they are resumed or dismissed',
    scope: 'control',
    response: Type.Object({ sessionIds: Type.Array(NUMBER) }),
  }),

  defineRoute('DELETE /api/interrupted', {
    summary: 'dismisses the interrupted sessions',
    scope: 'control',
    response: EMPTY,
  }),

  defineRoute('GET /api/sessions/{sessionId}/actions', {
    summary:
      'whether aepkit can end a session, the other connected agents, and the folder where one could take over. ' +
      "`canEnd` is false if `agent` isn't connected",
    scope: 'control',
    parameters: { sessionId: SESSION_ID, agent: string('the agent that would take over') },
    response: Type.Object({
      canEnd: Type.Boolean(),
      folder: nullable(Type.String()),
      otherAgents: Type.Array(METADATA),
    }),
  }),

  defineRoute('POST /api/sessions/{sessionId}/end', {
    summary: 'stops the turn, quits the agent and waits for that. An ended session is left alone',
    scope: 'control',
    parameters: { sessionId: SESSION_ID },
    response: EMPTY,
  }),
);
