// Sending an agent its next prompt from outside its terminal.
import * as Type from 'typebox';

import { defineRoute, routeTable } from '../contract.js';
import { CONTENT, type Data, METADATA, nullable, NUMBER } from '../schema.js';
import { IDEMPOTENCY_KEY, SESSION_ID, string } from './parameters.js';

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
    'background',
    'suspended',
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
 * Why a session can't accept a reply, or why one wasn't sent. `message` is human-readable. If
 * `isLasting` is set, waiting or answering won't help, so show it before the user starts typing.
 */
export type ReplyObstacle = Data<typeof REPLY_OBSTACLE>;

const REPLY = Type.Object({
  id: METADATA,
  text: CONTENT,
  state: Type.Enum(['queued', 'sending', 'arrived', 'unconfirmed', 'not-sent', 'taken-back']),
  obstacle: nullable(REPLY_OBSTACLE),
});
/**
 * A reply is `sending` until the agent starts a turn with it, when it becomes `arrived`. If that
 * takes over 30 seconds, it's `unconfirmed`. `obstacle` explains a `not-sent`.
 */
export type Reply = Data<typeof REPLY>;

const REPLY_STATE = Type.Object({
  turn: NUMBER,
  channel: nullable(Type.Object({ when: Type.Enum(['now', 'soon', 'after-turn']) })),
  obstacle: nullable(REPLY_OBSTACLE),
  latest: nullable(REPLY),
});
/**
 * The `channel` that a reply would use right now, or the `obstacle` that prevents one. `turn` is
 * the latest turn's number, and `latest` the latest reply.
 */
export type ReplyState = Data<typeof REPLY_STATE>;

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
      '409 `changed` unless `turn` and `after`, the id of the latest reply, are still right',
    scope: 'control',
    parameters: { sessionId: SESSION_ID },
    body: Type.Object({
      id: IDEMPOTENCY_KEY,
      text: Type.String(),
      turn: NUMBER,
      after: nullable(IDEMPOTENCY_KEY),
    }),
    response: REPLY,
  }),

  defineRoute('DELETE /api/sessions/{sessionId}/replies/{id}', {
    summary: 'withdraws a reply and returns its text. 409 `changed` if it was already sent',
    scope: 'control',
    parameters: { sessionId: SESSION_ID, id: string('`id` of the reply') },
    response: Type.Object({ text: CONTENT }),
  }),
);
