import { isObject, tryParseJson } from '@aepkit/utils';
import { bearer, responseText } from '@aepkit/utils/http';

import { CliError, EXIT } from './command.js';
import { describeCause, describeResponse, describeUnreachable } from './connection-errors.js';
import type { Context } from './context.js';
import type { Endpoint } from './endpoint.js';
import type { LocalServer, OwnRequest } from './local-server.js';

const MAX_RESPONSE_BYTES = 32 * 1024 ** 2;

interface RouteRequest {
  readonly method: string;
  /** Relative to the base URL. */
  readonly path: string;
  readonly body?: object;
  /** @defaultValue 30_000 */
  readonly timeoutMs?: number;
}

/**
 * Calls one of a collector's own routes, and returns its JSON.
 *
 * @throws {@link CliError} if there's no such response. For a refusal, `cause` is its body
 */
export async function callRoute(
  context: Context,
  endpoint: Endpoint,
  { method, path, body, timeoutMs = 30_000 }: RouteRequest,
): Promise<Readonly<Record<string, unknown>>> {
  const { url, token } = await endpoint.getAddress();
  const headers = { ...bearer(token), 'content-type': 'application/json' };
  const request = { method, headers, timeoutMs, ...(body && { body: JSON.stringify(body) }) };
  const isOwn = endpoint.findAgain !== undefined && endpoint.hasLocalKey !== true;
  const { href } = new URL(path, url);
  const { status, text } = await send(isOwn ? context.local : undefined, href, request).catch(
    (error: unknown) => {
      throw new CliError(describeUnreachable(context, url, describeCause(error)));
    },
  );
  const result = tryParseJson(text ?? '');
  if (status === 200 && isObject(result)) return result;
  throw new CliError(describeResponse(url, status, result), EXIT.failure, { cause: result });
}

async function send(ownServer: LocalServer | undefined, url: string, request: OwnRequest) {
  if (ownServer !== undefined) {
    const response = await ownServer.fetch(url, request);
    return { status: response.status, text: await response.text() };
  }
  const signal = AbortSignal.timeout(request.timeoutMs);
  const response = await fetch(url, { ...request, redirect: 'error', signal });
  return { status: response.status, text: await responseText(response, MAX_RESPONSE_BYTES) };
}
