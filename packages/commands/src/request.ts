import { isObject, tryParseJson } from '@aepkit/utils';
import { bearer, responseText } from '@aepkit/utils/http';

import { CliError } from './command.js';
import { describeCause, describeResponse, describeUnreachable } from './connection-errors.js';
import type { Context } from './context.js';
import type { Endpoint } from './endpoint.js';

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
 * @throws {@link CliError} if there's no such response
 */
export async function callRoute(
  context: Context,
  endpoint: Endpoint,
  { method, path, body, timeoutMs = 30_000 }: RouteRequest,
): Promise<Readonly<Record<string, unknown>>> {
  const { url, token } = await endpoint.getAddress();
  const { status, text } = await fetch(new URL(path, url), {
    method,
    headers: { ...bearer(token), 'content-type': 'application/json' },
    body: body === undefined ? null : JSON.stringify(body),
    redirect: 'error',
    signal: AbortSignal.timeout(timeoutMs),
  })
    .then(async (response) => ({
      status: response.status,
      text: await responseText(response, MAX_RESPONSE_BYTES),
    }))
    .catch((error: unknown) => {
      throw new CliError(describeUnreachable(context, url, describeCause(error)));
    });
  const result = tryParseJson(text ?? '');
  if (status === 200 && isObject(result)) return result;
  throw new CliError(describeResponse(url, status, result));
}
