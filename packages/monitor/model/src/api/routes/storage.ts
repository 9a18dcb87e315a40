// The history as a whole: size, export and deletion.
import * as Type from 'typebox';

import { defineRoute, routeTable } from '../contract.js';
import { type Data, NUMBER, prefiltered, withDefault } from '../schema.js';
import { FILTER, integer, SESSION_ID } from './parameters.js';

const DELETED = Type.Object({ sessions: NUMBER, events: NUMBER });
/** Numbers of deleted sessions and Events. */
export type Deleted = Data<typeof DELETED>;

export const STORAGE_ROUTES = routeTable(
  defineRoute('GET /api/storage', {
    summary: 'size of the history, as `keep-mb` counts it',
    scope: 'owner',
    response: Type.Object({ bytes: NUMBER, sessions: NUMBER, events: NUMBER }),
  }),

  defineRoute('GET /api/export', {
    summary:
      'everything stored as NDJSON, in log order, page by page. ' +
      '`aep-through` and `aep-next` are `through` and `after` of the next page',
    scope: 'observe',
    parameters: {
      filter: FILTER,
      since: integer('earliest time'),
      until: integer('Events before this time'),
      after: withDefault(integer('`aep-next` of the previous page'), 0),
      through: integer('`aep-through` of the previous page'),
    },
    response: prefiltered(Type.String()),
    contentType: 'application/x-ndjson',
  }),

  defineRoute('POST /api/delete', {
    summary: 'deletes the sessions with these `sessionIds`, and their text from the disk',
    scope: 'owner',
    body: Type.Object({
      sessionIds: Type.Array(SESSION_ID, { maxItems: 10_000 }),
      prefixes: Type.Optional(
        Type.Array(Type.String({ minLength: 1 }), {
          maxItems: 10_000,
          description:
            'also deletes the Events under these prefixes whose session was never stored',
        }),
      ),
      bareNumbers: Type.Optional(
        Type.Array(Type.String({ pattern: '^[0-9]{1,15}$' }), {
          maxItems: 10_000,
          description: 'deletes nothing if one of these was the id of a deleted session',
        }),
      ),
    }),
    maxBodyBytes: 200_000,
    invalidBodyCode: 'invalid-parameter',
    response: DELETED,
  }),

  defineRoute('POST /api/prune', {
    summary: 'deletes old sessions now, according to `keep-days` and `keep-mb`',
    scope: 'owner',
    parameters: {
      trustClock: Type.Boolean({ description: 'confirms the date after it has jumped' }),
      keepDays: integer('deletes nothing unless `keep-days` has this value'),
      keepMb: integer('deletes nothing unless `keep-mb` has this value'),
    },
    response: DELETED,
  }),
);
