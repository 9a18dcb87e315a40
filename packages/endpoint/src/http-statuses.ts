// To add an error response, add a row to STATUSES and throw `httpError(code, message)`.
// `binding-http` has its own table for `POST /events`, and other packages' routes throw a
// `RouteError`. Hub, access and envelope errors carry their own status.
import { AccessError } from '@aepkit/access';
import { EnvelopeError } from '@aepkit/envelope';
import { HubError } from '@aepkit/hub';
import { json } from '@aepkit/plugin';
import { RouteError } from '@aepkit/utils/http';
import { Hono } from 'hono';

const STATUSES = {
  'invalid-request': 400,
  'not-offered': 400,
  forbidden: 403,
  'unknown-consumer': 404,
  'unknown-prefix': 404,
  'method-not-allowed': 405,
  'filter-changed': 409,
  'name-held': 409,
  'skips-events': 409,
  'too-many-consumers': 409,
  'too-large': 413,
  'rate-limited': 429,
  'internal-error': 500,
  'not-ready': 503,
  overloaded: 503,
  unavailable: 503,
} as const;

/** Keyed by the error codes of Node's HTTP parser. */
const PARSER_ERRORS: Readonly<
  Record<string, readonly [status: number, code: string, message: string]>
> = {
  HPE_HEADER_OVERFLOW: [431, 'too-large', 'request line and headers are too long'],
  HPE_CHUNK_EXTENSIONS_OVERFLOW: [413, 'too-large', 'the chunk extensions are too long'],
  ERR_HTTP_REQUEST_TIMEOUT: [408, 'timeout', 'the request took too long'],
};

const ERROR_CODE = Symbol('errorCode');

interface FailedRequest {
  [ERROR_CODE]?: string;
}

/** Returns the code of the error that a request's route has thrown, if any. */
export function errorCodeOf(incoming: object): string | undefined {
  return (incoming as FailedRequest)[ERROR_CODE];
}

/** Creates an error whose message is sent to the client. */
export function httpError(
  code: keyof typeof STATUSES,
  message: string,
  headers?: RouteError['headers'],
): RouteError {
  return new RouteError(STATUSES[code], code, message, { headers });
}

/** Returns the error for a request that Node cannot parse. */
export function parserError({ code = '' }: NodeJS.ErrnoException): RouteError {
  const response = PARSER_ERRORS[code];
  return response === undefined
    ? httpError('invalid-request', 'the request is not well-formed HTTP')
    : new RouteError(...response);
}

/** Maps a plugin's error to a response, or returns `undefined` if it doesn't recognize it. */
export type ErrorMapper = (error: unknown) => RouteError | undefined;

/**
 * Creates a Hono app that turns route errors into responses. Unknown errors are passed to
 * `onError`, and become a 500 without details.
 */
export function createApp(mapError?: ErrorMapper, onError?: (error: unknown) => void): Hono {
  const app = new Hono();
  app.onError((error, c) => {
    const { status, code, message, headers, members } = toRouteError(error, mapError);
    const request = (c.env as { incoming?: FailedRequest } | undefined)?.incoming;
    if (request !== undefined) request[ERROR_CODE] = code;
    if (status === 500) onError?.(error);
    return json({ error: code, detail: message, ...members }, status, headers);
  });
  return app;
}

export function toRouteError(error: unknown, mapError?: ErrorMapper): RouteError {
  return (
    mapKnownError(error) ??
    mapError?.(error) ??
    httpError('internal-error', 'internal error. See the endpoint log for details')
  );
}

const mapKnownError: ErrorMapper = (error) => {
  if (error instanceof RouteError) return error;
  if (error instanceof AccessError) {
    const headers: Record<string, string> =
      error.wwwAuthenticate === undefined ? {} : { 'www-authenticate': error.wwwAuthenticate };
    return new RouteError(
      error.status,
      error.status === 401 ? 'unauthorized' : error.code,
      error.message,
      { headers, members: { code: error.code }, knownCaller: error.caller },
    );
  }
  if (error instanceof EnvelopeError) {
    return new RouteError(error.status, error.code, error.message, {
      members: { path: error.path },
    });
  }
  if (error instanceof HubError) {
    return new RouteError(error.status, error.code, error.message, {
      headers: error.status === 503 ? { 'retry-after': '1' } : {},
    });
  }
  return undefined;
};
