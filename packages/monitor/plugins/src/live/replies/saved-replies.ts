import { standardSchema } from '@aepkit/model/api/server';
import type { StateDefinition } from '@aepkit/plugin';
import * as Type from 'typebox';

import { OBSTACLE_CODES } from './obstacles.js';
import type { Entry } from './queue.js';

/** The latest reply of each session. */
export interface SavedReplies {
  readonly sessions: readonly Entry[];
}

const AUTHOR = Type.Object({ name: Type.String(), tokenId: Type.Optional(Type.String()) });

const ENTRY = Type.Object({
  agent: Type.String(),
  session: Type.String(),
  sessionId: Type.Integer(),
  id: Type.String(),
  text: Type.Union([Type.String(), Type.Null()]),
  // An earlier version's `note` must not be sent as a prompt, which can approve something.
  kind: Type.Optional(Type.Literal('prompt')),
  state: Type.Enum(['queued', 'sending', 'arrived', 'unconfirmed', 'not-sent', 'taken-back']),
  // A reply without an author would be sent without any permission check.
  authors: Type.Array(AUTHOR, { minItems: 1 }),
  turn: Type.Integer(),
  awaitsTurn: Type.Boolean(),
  since: Type.Number(),
  obstacle: Type.Optional(Type.Unsafe<(typeof OBSTACLE_CODES)[number]>({ enum: OBSTACLE_CODES })),
});

export const SAVED_REPLIES: StateDefinition<SavedReplies> = {
  name: 'replies',
  schema: standardSchema(Type.Object({ sessions: Type.Array(ENTRY) })),
  ifLost: 'If a reply was still waiting for its agent, send it again.',
};
