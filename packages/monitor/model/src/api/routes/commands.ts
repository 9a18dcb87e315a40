// Stop, pause and resume (AEP-0004 §5).
import * as Type from 'typebox';

import { defineRoute, routeTable } from '../contract.js';
import { type Data, METADATA, nullable } from '../schema.js';
import { SESSION_ID } from './parameters.js';

const ABILITIES = Type.Object({
  stop: nullable(Type.Enum(['now', 'after-call'])),
  pause: Type.Boolean(),
});
/**
 * The commands that a session currently accepts. `after-call` means that a running call can't be
 * interrupted. `pause` includes resume.
 */
export type Abilities = Data<typeof ABILITIES>;

export const COMMAND_ROUTES = routeTable(
  defineRoute('GET /api/sessions/{sessionId}/commands', {
    summary: 'whether you can stop and pause the agent now',
    scope: 'observe',
    parameters: { sessionId: SESSION_ID },
    response: ABILITIES,
  }),

  defineRoute('POST /api/sessions/{sessionId}/commands', {
    summary:
      'stops, pauses or resumes a turn, such as `{"command":"stop","turn":3}`. ' +
      'Success means that the command is sent: `phase` and `turn` of the session show its effect. ' +
      'A repeated command acts once. 409 `settled` if the turn has ended',
    scope: 'control',
    parameters: { sessionId: SESSION_ID },
    body: Type.Object({
      command: Type.Enum(['stop', 'pause', 'resume']),
      turn: Type.Integer({ minimum: 1 }),
    }),
    response: Type.Object({
      outcome: Type.Object({ type: METADATA }, { additionalProperties: true }),
    }),
  }),
);
