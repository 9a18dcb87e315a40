// Sends requests to a monitor, and turns failures into messages for the terminal.
import {
  type Address,
  CliError,
  describeCause,
  describeResponse,
  describeUnreachable,
  type Endpoint,
  EXIT,
} from '@aepkit/commands';
import { describeWatching } from '@aepkit/history/storage/running-server';
import type { Routes } from '@aepkit/model/api';
import { ApiError, type Client, createClient, toApiError } from '@aepkit/model/api/client';
import { type BufferedResponse, nodeFetch } from '@aepkit/model/api/node';
import { bearer } from '@aepkit/utils/http';

import type { MonitorContext } from '../context.js';

/** Follows what a server turned out to lack. */
export const NEEDS_MONITOR = 'That takes the monitor, rather than a relay or a collector';

export interface ConnectOptions {
  /** What the error says about an endpoint that lacks the route, such as `has no search`. */
  readonly missing?: string;
  /** The timeout for each complete response, 30 seconds by default. */
  readonly timeoutMs?: number;
}

/** A failed request. The message is for display, and `cause` has the error code. */
export class RequestError extends CliError {
  override readonly cause: ApiError;

  constructor(context: MonitorContext, origin: string, cause: ApiError, missing?: string) {
    super(describeFailure(context, origin, cause, missing), EXIT.failure);
    this.cause = cause;
  }
}

/** Returns a client for a monitor's API. Its calls reject with {@link RequestError}. */
export function connect(
  context: MonitorContext,
  { url, getAddress }: Endpoint,
  { missing, timeoutMs }: ConnectOptions = {},
): Client<Routes, BufferedResponse> {
  return createClient<Routes, BufferedResponse>({
    url,
    async fetch(address, init) {
      const headers = { ...init.headers, ...bearer((await getAddress()).token) };
      return await nodeFetch(address, { ...init, headers, timeoutMs });
    },
    mapError: (error) => new RequestError(context, url, error, missing),
  });
}

/**
 * Calls a route outside the API, such as `healthz`, and returns its JSON body, if any.
 *
 * @throws {@link RequestError} if the endpoint is unreachable or responds with an error
 */
export async function request(
  context: MonitorContext,
  { url, token }: Address,
  path: string,
  { method = 'GET', timeoutMs }: { readonly method?: string; readonly timeoutMs: number },
): Promise<unknown> {
  const init = { method, headers: bearer(token), timeoutMs };
  const response = await nodeFetch(new URL(path, url).href, init).catch((cause: unknown) => {
    throw new RequestError(context, url, new ApiError('unreachable', 'no response', { cause }));
  });
  const body = await response.json().catch(() => undefined);
  if (response.status < 300) return body;
  throw new RequestError(context, url, toApiError(response.status, body));
}

function describeFailure(
  context: MonitorContext,
  origin: string,
  error: ApiError,
  missing: string | undefined,
): string {
  const { code, status, body } = error;
  if (status === undefined) {
    return code === 'unreachable'
      ? describeUnreachable(context, origin, describeCause(error.cause))
      : `${origin} is not a monitor. Check --url`;
  }
  // If the route exists, its 404 names what's unknown, such as `unknown-sender`.
  if (status === 404 && missing !== undefined && !code.startsWith('unknown-')) {
    return `${origin} ${missing}. ${NEEDS_MONITOR}. ${describeWatching(origin)}`;
  }
  return describeResponse(origin, status, body);
}
