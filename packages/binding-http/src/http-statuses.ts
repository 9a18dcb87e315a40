// To add an error response, add a row to STATUSES and throw `rejection(code, message)`.
import type { EventLocation } from '@aepkit/hub/batch';
import { type RejectedRequest, RouteError } from '@aepkit/utils/http';

/** Hub, access and envelope errors aren't listed: they carry their own status (AEP-0003 §3.2). */
const STATUSES = {
  'invalid-event': 400,
  'method-not-allowed': 405,
  timeout: 408,
  'too-large': 413,
  'unsupported-media-type': 415,
  'unsupported-content-encoding': 415,
  'unsupported-version': 426,
  'body-consumed': 500,
  overloaded: 503,
} as const;

interface RejectionDetails extends Partial<EventLocation> {
  /** A more specific code, sent alongside `error`. */
  readonly code?: string;
  readonly versions?: readonly string[];
  readonly headers?: Readonly<Record<string, string>>;
}

/** Creates an error for the client. All details except `headers` go into the response body. */
export function rejection(
  code: keyof typeof STATUSES,
  message: string,
  { headers, ...members }: RejectionDetails = {},
): RouteError {
  return new RouteError(STATUSES[code], code, message, headers, members);
}

/** A body that middleware has already read is rejected, since its bytes may have been altered. */
export function bodyConsumed(): RouteError {
  return rejection(
    'body-consumed',
    'server middleware has already read the body. Mount this route before body parsers such as express.json()',
  );
}

/** Describes a rejected request, without its token or content. */
export interface HttpRejection extends RejectedRequest {
  readonly route: 'events' | 'discovery';
}
