import * as Type from 'typebox';

import { defineRoute, routeTable } from '../contract.js';
import { CONTENT, EMPTY, METADATA } from '../schema.js';

/** Routes for notifications. */
export const NOTIFICATION_ROUTES = routeTable(
  defineRoute('POST /api/notifications/test', {
    summary: 'sends a notification in each way that the settings turn on',
    scope: 'owner',
    response: Type.Object({
      results: Type.Array(Type.Object({ channel: METADATA, error: CONTENT })),
    }),
  }),

  defineRoute('POST /api/notifications/decision', {
    summary: 'presses a button of a notification. Its `token` works once',
    scope: 'open',
    body: Type.Object({ token: Type.String() }),
    response: EMPTY,
  }),
);
