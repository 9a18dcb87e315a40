// The next prompt for an agent, from elsewhere than its terminal.
import * as Type from 'typebox';

import { defineRoute, routeTable } from '../contract.js';
import { CONTENT, type Data, METADATA, nullable, NUMBER } from '../schema.js';
import { SESSION_ID, string } from './parameters.js';

const KIND = Type.Enum(['prompt', 'note']);

const REPLY_OBSTACLE = Type.Object({
  code: Type.Enum([
    'replies-off',
    'unsupported',
    'elsewhere',
    'ended',
    'asks-you',
    'sending',
    'no-way',
    'draft',
    'no-input',
    'interrupted',
    'turn-ended',
    'overtaken',
    'restarted',
    'revoked',
    'not-taken',
  ]),
  message: METADATA,
  isLasting: Type.Boolean(),
});
/**
 * Why a session does not take a reply now, or why a reply was not sent. `message` is for people.
 * With `isLasting`, waiting or answering won't remove it, so say so before anyone starts to write.
 */
export type ReplyObstacle = Data<typeof REPLY_OBSTACLE>;

const REPLY = Type.Object({
  id: METADATA,
  text: CONTENT,
  kind: KIND,
  state: Type.Enum(['queued', 'sending', 'arrived', 'unconfirmed', 'not-sent', 'taken-back']),
  obstacle: nullable(REPLY_OBSTACLE),
});
/**
 * A reply. It is `sending` until the agent starts a turn with it, and then `arrived`. After 30
 * seconds without that, it is `unconfirmed`. `obstacle` says why it is `not-sent`.
 */
export type Reply = Data<typeof REPLY>;

const REPLY_STATE = Type.Object({
  turn: NUMBER,
  channel: nullable(Type.Object({ kind: KIND, when: Type.Enum(['now', 'soon', 'after-turn']) })),
  obstacle: nullable(REPLY_OBSTACLE),
  latest: nullable(REPLY),
});
/**
 * The `channel` through which a reply would arrive now, or else the `obstacle`. `turn` is the
 * number of the latest turn, and `latest` is the latest reply. A model does not take a `note` for
 * your approval.
 */
export type ReplyState = Data<typeof REPLY_STATE>;

const ID = Type.String({ pattern: String.raw`^[\w-]{8,64}$` });

/** Routes for replies. */
export const REPLY_ROUTES = routeTable(
  defineRoute('GET /api/sessions/{sessionId}/replies', {
    summary: 'how a reply would reach the agent now, and the latest reply',
    scope: 'control',
    parameters: { sessionId: SESSION_ID },
    response: REPLY_STATE,
  }),

  defineRoute('POST /api/sessions/{sessionId}/replies', {
    summary:
      'queues the next prompt, or adds to the queued one. `id` is a new idempotency key. ' +
      '409 `changed` unless `kind`, `turn` and `after`, the id of the latest reply, are still right',
    scope: 'control',
    parameters: { sessionId: SESSION_ID },
    body: Type.Object({
      id: ID,
      text: Type.String(),
      kind: KIND,
      turn: NUMBER,
      after: nullable(ID),
    }),
    response: REPLY,
  }),

  defineRoute('DELETE /api/sessions/{sessionId}/replies/{id}', {
    summary: 'takes a reply back, and returns its text. 409 `changed` if it is sent',
    scope: 'control',
    parameters: { sessionId: SESSION_ID, id: string('`id` of the reply') },
    response: Type.Object({ text: CONTENT }),
  }),
);
