// Error responses of `POST /events`. To add one, add a row to STATUSES and throw
// `rejection(code, message)`.
import type { EventLocation } from '@aepkit/hub/batch';
import { type RejectedRequest, RouteError } from '@aepkit/utils/http';

/**
 * HTTP status of each error of this binding. Errors of hub, access and envelope bring their own
 * (AEP-0003 §3.2).
 */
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

/** Optional parts of an error response. */
interface RejectionDetails extends Partial<EventLocation> {
  /** A more exact code than that of the status. */
  readonly code?: string;
  readonly versions?: readonly string[];
  readonly headers?: Readonly<Record<string, string>>;
}

/**
 * Returns an error with the status of its code. The client sees the message, and the `headers`. All
 * other details become members of the body.
 */
export function rejection(
  code: keyof typeof STATUSES,
  message: string,
  { headers, ...members }: RejectionDetails = {},
): RouteError {
  return new RouteError(STATUSES[code], code, message, headers, members);
}

/** Returns the error for a body that a middleware has read. It may have changed the bytes. */
export function bodyConsumed(): RouteError {
  return rejection(
    'body-consumed',
    'a middleware of the server has read the body. Its developer must mount this route before body parsers such as express.json()',
  );
}

/** Describes a rejected request, without its token or content. */
export interface HttpRejection extends RejectedRequest {
  /** The route that rejected it. */
  readonly route: 'events' | 'discovery';
}
