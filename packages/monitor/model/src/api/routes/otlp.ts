import * as Type from 'typebox';

import { defineRoute, routeTable } from '../contract.js';
import { type Data, METADATA, nullable, NUMBER } from '../schema.js';

const OTLP_EXPORT_STATE = Type.Object({
  signal: Type.Enum(['traces', 'logs']),
  url: METADATA,
  capture: METADATA,
  waiting: NUMBER,
  sent: NUMBER,
  rejected: NUMBER,
  error: nullable(METADATA),
});
/**
 * The export status of one signal. `waiting` counts Events not yet exported. `sent` and `rejected`
 * count spans or log records since the monitor started. `error` is from the last attempt.
 */
export type OtlpExportState = Data<typeof OTLP_EXPORT_STATE>;

export const OTLP_ROUTES = routeTable(
  defineRoute('GET /api/otlp-export', {
    summary: 'where this monitor exports traces and logs, how many Events are pending, and why',
    scope: 'observe',
    response: Type.Object({ signals: Type.Array(OTLP_EXPORT_STATE) }),
  }),
);
