// Error responses of `POST /events`. To add one, add a row to STATUSES and throw
// `rejection(code, message)`.
import { AccessError } from '@aepkit/access';
import { EnvelopeError } from '@aepkit/envelope';
import { HubError } from '@aepkit/hub';
import { defined } from '@aepkit/utils';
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
  'internal-error': 500,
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

/** Information about a rejected request. Contains no token and no content. */
export interface HttpRejection extends RejectedRequest {
  /** The route that rejected it. */
  readonly route: 'events' | 'discovery';
}

/** Place of an Event in its request: `index` from 0, `line` from 1. */
export interface EventLocation {
  readonly index: number;
  readonly line: number;
}

/**
 * Returns the error response for an error, with the location of the Event in the request. An
 * unknown error becomes a 500 without details.
 */
export function toRejection(error: unknown, location?: EventLocation): RouteError {
  if (error instanceof RouteError) return error;
  if (error instanceof EnvelopeError) {
    const { status, code, message, path } = error;
    return new RouteError(
      status,
      status === 413 ? 'too-large' : 'invalid-event',
      message,
      {},
      { ...location, path, code },
    );
  }
  if (error instanceof HubError) {
    const { status, code, detail } = error;
    // The hub sees only accepted tokens, so its `unauthorized` means a missing permission.
    return new RouteError(
      status,
      code === 'unauthorized' ? 'forbidden' : code,
      detail,
      {},
      { ...location, code },
    );
  }
  if (error instanceof AccessError) {
    const { status, code, message, wwwAuthenticate } = error;
    if (status === 401) {
      return new RouteError(
        status,
        'unauthorized',
        message,
        defined({ 'www-authenticate': wwwAuthenticate }),
        { code },
      );
    }
    return new RouteError(
      status,
      code === 'insufficient-scope' ? 'forbidden' : code,
      message,
      {},
      { code },
    );
  }
  return rejection('internal-error', 'the request could not be handled');
}
