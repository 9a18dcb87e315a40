import {
  discover as fetchDocument,
  type DiscoverOptions,
  type Discovery,
  ResponseError,
} from '@aepkit/binding-http/client';
import { endpointUrl, isTemporaryStatus } from '@aepkit/utils/http';

import { Diagnosis } from '../diagnosis.js';
import {
  abortedError,
  ClientError,
  findSetupFault,
  isAccessDenied,
  readRefusal,
} from '../errors.js';
import { routeUrl } from '../route-url.js';

const WELL_KNOWN = '/.well-known/aep';

/**
 * Fetches an endpoint's discovery document (AEP-0003 §3.4), given its base URL or the URL of its
 * `/.well-known/aep`. Unknown members are ignored.
 *
 * Its `endpoints` may point to another origin, so check them before you pass them to `connect`.
 *
 * @throws {@link ClientError} if there's no valid document: `network`, `unauthorized`,
 * `unavailable`, `not-found`, `invalid-document` or `aborted`. For a refusal, `reason` and
 * `detail` have the endpoint's explanation
 * @throws TypeError if the URL or token is invalid
 * @example
 * ```ts
 * const { endpoints } = await discover('http://127.0.0.1:8787');
 * ```
 */
export async function discover(
  url: string | URL,
  options: DiscoverOptions = {},
): Promise<Discovery> {
  const baseUrl = endpointUrl(url);
  const { href } = baseUrl.pathname.endsWith(WELL_KNOWN) ? baseUrl : routeUrl(baseUrl, 'events');
  // An invalid option throws here, so it isn't mistaken for a network error.
  const document = fetchDocument(href, options);
  try {
    return await document;
  } catch (error) {
    if (error instanceof ResponseError) throw toClientError(error, options.token);
    if (options.signal?.aborted === true) throw abortedError(options.signal);
    const diagnosis = new Diagnosis(options.fetch);
    const { detail } = await diagnosis.explain(error, href.replace(WELL_KNOWN, ''));
    throw new ClientError('network', detail, { cause: error });
  }
}

function toClientError(response: ResponseError, token: string | undefined): ClientError {
  const { status, retryAfterMs } = response;
  if (status === 200) return new ClientError('invalid-document', response.message, { status });
  const { message, reason, detail } = readRefusal(response, token);
  return new ClientError(toCode(status, reason), message, { status, reason, detail, retryAfterMs });
}

function toCode(status: number, reason: string | undefined): ClientError['code'] {
  if (findSetupFault(reason) !== undefined) return 'misconfigured';
  if (isAccessDenied(status)) return 'unauthorized';
  return isTemporaryStatus(status) ? 'unavailable' : 'not-found';
}
