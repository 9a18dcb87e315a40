import * as Type from 'typebox';

import { defineRoute, routeTable } from '../contract.js';
import { CONTENT, EMPTY, METADATA } from '../schema.js';
import { string } from './parameters.js';

export const NOTIFICATION_ROUTES = routeTable(
  defineRoute('POST /api/notifications/test', {
    summary: 'sends a notification on every enabled channel',
    scope: 'owner',
    parameters: { channel: string('only this channel, such as `slack` or `push`') },
    response: Type.Object({
      results: Type.Array(
        Type.Object({ channel: METADATA, device: Type.Optional(Type.String()), error: CONTENT }),
      ),
    }),
  }),

  defineRoute('POST /api/notifications/decision', {
    summary: 'presses a notification button. Its `token` works only once',
    scope: 'open',
    body: Type.Object({ token: Type.String() }),
    response: EMPTY,
  }),
);
