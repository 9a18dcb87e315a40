import * as Type from 'typebox';

import { defineRoute, routeTable } from '../contract.js';
import {
  ANY_OBJECT,
  CONTENT,
  type Data,
  METADATA,
  nullable,
  NUMBER,
  NUMBER_OR_NULL,
  prefiltered,
  withDefault,
} from '../schema.js';
import { integer, limit, PERSON, SESSION_ID, string } from './parameters.js';
import { REQUEST } from './rows.js';
import { SESSION_NAME } from './sessions.js';

const SESSION_REQUEST = Type.Object({
  ...REQUEST.properties,
  agent: Type.Optional(METADATA),
  session: Type.Optional(METADATA),
  name: Type.Optional(SESSION_NAME),
  folder: Type.Optional(CONTENT),
  payload: nullable(prefiltered(ANY_OBJECT)),
  command: CONTENT,
  reason: CONTENT,
  disabledReason: Type.Optional(METADATA),
  failedBefore: nullable(Type.Object({ tool: METADATA, text: CONTENT, times: NUMBER })),
});
/**
 * A request, with details of its session.
 *
 * - `payload`: its Event's data, or null if that wasn't stored.
 * - `command`, `reason`: what a permission prompt wants to run, open or change, and why.
 * - `disabledReason`: why no answer can reach the agent right now. It changes without an Event.
 * - `failedBefore`: the last call that failed shortly before an open request, and how many times
 *   the same input failed.
 */
export type SessionRequest = Data<typeof SESSION_REQUEST>;

export const FIRST_DECISION = Type.Object({
  outcome: REQUEST.properties.outcome,
  decision: CONTENT,
  by: nullable(METADATA),
  approver: nullable(METADATA),
  via: nullable(METADATA),
  at: NUMBER_OR_NULL,
});
/** How a request was already settled. Sent as `first` in `settled` and `not-accepted` errors. */
export type FirstDecision = Data<typeof FIRST_DECISION>;

export const REQUEST_ROUTES = routeTable(
  defineRoute('GET /api/requests', {
    summary: "agents' requests, latest first",
    scope: 'observe',
    parameters: {
      state: withDefault(
        Type.Enum(['open', 'sent', 'settled'], {
          description:
            'those that wait for you, those whose agent has yet to confirm the decision, or the others',
        }),
        'open',
      ),
      person: PERSON,
      before: integer('the `next` value from the previous response'),
      limit: limit({ max: 200, defaultValue: 50 }),
    },
    response: Type.Object({
      now: NUMBER,
      requests: Type.Array(SESSION_REQUEST),
      next: Type.Optional(NUMBER),
    }),
  }),

  defineRoute('POST /api/sessions/{sessionId}/requests/{event}/decision', {
    summary:
      'answers a request, such as `{"decision":{"option":"allow"}}`. ' +
      'Success means that the decision is sent: its request shows when the agent confirms it. ' +
      '409 `settled` if another decision came first',
    scope: 'control',
    parameters: { sessionId: SESSION_ID, event: string('`event` of the request') },
    body: Type.Object({
      decision: ANY_OBJECT,
      cliCommand: Type.Optional(
        Type.String({
          pattern: '^[0-9A-HJKMNP-TV-Z]{26}$',
          description: 'for `aep inbox`: the id of the command that carries this decision',
        }),
      ),
    }),
    invalidBodyCode: 'invalid-answer',
    response: Type.Object({
      outcome: Type.Object({ type: METADATA }, { additionalProperties: true }),
    }),
  }),
);
