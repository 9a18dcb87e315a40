// Sends requests to a collector, and words their errors for the terminal.
import type { Routes } from '@aepkit/api';
import { ApiError, type Client, createClient, toApiError } from '@aepkit/api/client';
import { type BufferedResponse, nodeFetch } from '@aepkit/api/node';
import { ownString } from '@aepkit/utils';
import { bearer } from '@aepkit/utils/http';

import { CliError, EXIT } from './command.js';
import { describeCause, type Endpoint, notReached } from './endpoint.js';

/** End of the message for an error response, by status. */
const ADVICE: Readonly<Record<number, string>> = {
  400: '. Check your arguments and flags with --help',
  401: '. Set AEP_TOKEN to a token of this collector',
  403: '. If AEP_TOKEN is set, check its scopes, or unset it to use your own key',
};

/** Options for the requests to an endpoint. */
export interface ConnectOptions {
  /** Words for the error if the endpoint lacks the route, such as `has no search`. */
  readonly missing?: string;
  /** Time for each whole response in milliseconds. Default: 30 s. */
  readonly timeoutMs?: number;
}

/** A request has failed. Its message is for people, and `cause` has the code. */
export class RequestError extends CliError {
  override readonly cause: ApiError;

  constructor(sender: string, cause: ApiError, missing?: string) {
    super(describeFailure(sender, cause, missing), EXIT.failure);
    this.cause = cause;
  }
}

/** Returns a client for the API of a collector. It rejects with {@link RequestError}. */
export function connect(
  { url, token }: Endpoint,
  { missing, timeoutMs }: ConnectOptions = {},
): Client<Routes, BufferedResponse> {
  return createClient<Routes, BufferedResponse>({
    url,
    token,
    fetch: (address, init) => nodeFetch(address, { ...init, timeoutMs }),
    mapError: (error) => new RequestError(url, error, missing),
  });
}

interface RequestOptions extends ConnectOptions {
  /** Default: GET. */
  readonly method?: string;
  /** Body, sent as JSON. */
  readonly json?: object;
}

/**
 * Sends a request to a route outside of the API, such as `healthz`. Returns the JSON value in the
 * response, if it has one. Rejects with {@link RequestError}.
 */
export async function request(
  { url, token }: Endpoint,
  path: string,
  { method = 'GET', json, missing, timeoutMs }: RequestOptions = {},
): Promise<unknown> {
  const headers = bearer(token);
  if (json !== undefined) headers['content-type'] = 'application/json';

  const init = { method, headers, body: JSON.stringify(json), timeoutMs };
  const response = await nodeFetch(new URL(path, url).href, init).catch((cause: unknown) => {
    throw new RequestError(url, new ApiError('unreachable', 'no response came', { cause }));
  });
  const body = await response.json().catch(() => undefined);
  if (response.status < 300) return body;
  throw new RequestError(url, toApiError(response.status, body), missing);
}

/** Returns an error response as an error for people. */
export function responseError(sender: string, status: number, body: unknown): RequestError {
  return new RequestError(sender, toApiError(status, body));
}

function describeFailure(sender: string, error: ApiError, missing: string | undefined): string {
  const { code, status, body } = error;
  if (status === undefined) {
    return code === 'unreachable'
      ? notReached(sender, describeCause(error.cause))
      : `${sender} is not a collector. Check --url`;
  }
  if (status === 404 && missing !== undefined) {
    return `${sender} ${missing}: it is not a collector, or an older version. Check --url`;
  }

  const parts = ['error', 'detail'].flatMap((name) => ownString(body, name) ?? []);
  const detail = parts.length === 0 ? 'check that this is a collector' : parts.join(': ');
  // This error names its own remedy, which has nothing to do with AEP_TOKEN.
  const advice = code === 'proof-needed' ? undefined : ADVICE[status];
  return `${sender} answered ${status}: ${detail}${advice ?? ''}`;
}
