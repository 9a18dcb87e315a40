// An uplink sends the history of one monitor to a central monitor.
import * as Type from 'typebox';

import { defineRoute, routeTable } from '../contract.js';
import { type Data, METADATA, nullable, NUMBER } from '../schema.js';
import { string } from './parameters.js';

/** `error` counts as metadata because it describes the connection, never an Event. */
const UPLINK_STATE = Type.Object({
  url: METADATA,
  capture: METADATA,
  waiting: NUMBER,
  leftOut: NUMBER,
  error: nullable(METADATA),
});
/**
 * An uplink's status. `waiting` counts unsent Events, and `leftOut` those whose sessions belong to
 * another sender at the central monitor, or that lack the session which its token needs. `error` is
 * from the last attempt.
 */
export type UplinkState = Data<typeof UPLINK_STATE>;

export const UPLINK_ROUTES = routeTable(
  defineRoute('GET /api/uplink', {
    summary: 'where this monitor sends its history, how many Events are pending, and why',
    scope: 'observe',
    parameters: {
      check: Type.Enum(['now'], {
        description: 'asks the central monitor first, instead of reporting the last attempt',
      }),
    },
    response: Type.Object({ uplink: nullable(UPLINK_STATE) }),
  }),

  defineRoute('GET /api/uplinks/{id}', {
    summary: 'the offset up to which another monitor has uploaded its log',
    scope: 'emit',
    parameters: { id: string("the sending monitor's id") },
    response: Type.Object({ offset: NUMBER }),
  }),
);
