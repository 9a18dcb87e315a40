// Each session belongs to its first sender, and a sender with a token can belong to a person.
import * as Type from 'typebox';

import { defineRoute, routeTable } from '../contract.js';
import { type Data, METADATA, nullable, NUMBER, NUMBER_OR_NULL } from '../schema.js';

const SENDER_INFO = Type.Object(
  {
    sender: METADATA,
    person: nullable(METADATA),
    sessions: NUMBER,
    bytes: NUMBER,
    arrivedAt: NUMBER_OR_NULL,
  },
  { title: 'Sender' },
);
/**
 * A sender, with the number and size of its sessions and when its last Event arrived. `sender` is
 * `owner`, a token name, `anonymous` for unauthenticated callers, or `unknown` for sessions stored
 * before senders were recorded.
 */
export type SenderInfo = Data<typeof SENDER_INFO>;

export const SENDER_ROUTES = routeTable(
  defineRoute('GET /api/senders', {
    summary: 'all tokens, and all other senders that have sessions',
    scope: 'observe',
    response: Type.Object({ senders: Type.Array(SENDER_INFO) }),
  }),

  defineRoute('POST /api/senders/move', {
    summary:
      'gives the sessions of the sender `from` to the token `to`, or to `owner`. ' +
      'With `sessions`, only those with this `session`',
    scope: 'owner',
    body: Type.Object({
      from: Type.String({ maxLength: 100 }),
      to: Type.String({ maxLength: 100 }),
      sessions: Type.Optional(Type.Array(Type.String(), { minItems: 1, maxItems: 100 })),
    }),
    response: Type.Object({ sessions: NUMBER }),
  }),
);
