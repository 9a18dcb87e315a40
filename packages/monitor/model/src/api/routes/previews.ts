// The full input of calls that are waiting for a decision.
import * as Type from 'typebox';

import { BLOCK_TYPES, OBSTACLES } from '../../preview/index.js';
import { defineRoute, routeTable } from '../contract.js';
import { ANY_OBJECT, nullable, NUMBER } from '../schema.js';
import { string } from './parameters.js';

const BLOCK = Type.Object({
  type: Type.Enum(BLOCK_TYPES),
  name: Type.String(),
  text: Type.String(),
  before: Type.Optional(Type.String()),
  deletesLineBreak: Type.Optional(Type.Literal(true)),
  excerpts: Type.Optional(
    Type.Array(Type.Object({ line: NUMBER, before: Type.String(), after: Type.String() })),
  ),
});

/** Schema of `Preview` in `@aepkit/model/preview`. */
const PREVIEW = Type.Object({
  blocks: Type.Array(BLOCK),
  request: Type.Optional(ANY_OBJECT),
  folder: Type.Optional(Type.String()),
  detours: Type.Optional(Type.Array(Type.Object({ text: Type.String(), path: Type.String() }))),
  obstacle: Type.Optional(Type.Enum(OBSTACLES)),
});

export const PREVIEW_ROUTES = routeTable(
  defineRoute('GET /api/preview', {
    summary:
      'a request that waits for your answer, unredacted and with the whole input of its call. ' +
      'Null if it does not wait at this monitor, or the capture level has no text',
    scope: 'control',
    parameters: {
      session: string('id of the session, as in its Events'),
      event: string('`event` of the request'),
    },
    response: Type.Object({ preview: nullable(PREVIEW) }),
  }),
);
