import { CURSOR, type Interest, REDELIVERIES, RouteError } from '@aepkit/binding';
import { defined } from '@aepkit/utils';
import { queryParameters } from '@aepkit/utils/http';

const MAX_QUERY_CHARS = 65_536;
const NAMES = ['filter', 'capture', 'from', 'live', 'access_token', CURSOR, REDELIVERIES] as const;

/** The decoded query of `GET /stream` (AEP-0003 §3.3). */
export interface StreamParameters {
  readonly filter?: string;
  readonly capture?: string;
  readonly from?: string;
  readonly live?: string;
  readonly access_token?: string;
  readonly 'aepkit.cursor'?: string;
  readonly 'aepkit.redeliveries'?: string;
}

/** Checks the method and decodes the query, which has to happen before its token is checked. */
export function readParameters({ method, url }: Request): StreamParameters {
  // HEAD is rejected too: the server would discard the body and leak the subscription.
  if (method !== 'GET') {
    throw new RouteError(405, 'method-not-allowed', 'Use GET.', { headers: { Allow: 'GET' } });
  }
  const queryChars = url.includes('?') ? url.length - url.indexOf('?') - 1 : 0;
  if (queryChars > MAX_QUERY_CHARS) {
    const detail = `The query string is longer than ${MAX_QUERY_CHARS} characters.`;
    throw new RouteError(400, 'limit-exceeded', detail);
  }
  return Object.fromEntries(queryParameters(url, NAMES, 'invalid-filter'));
}

/** Converts the query for a backend, which validates it. */
export function toInterest(parameters: StreamParameters): Interest {
  const { filter, capture, from, live, [CURSOR]: cursor } = parameters;
  const asJson = (text: string | undefined) => (text === undefined ? undefined : { text });
  return defined({
    filter: asJson(filter),
    capture,
    from: asJson(from),
    cursor,
    redeliveries: parameters[REDELIVERIES] === '1' ? true : undefined,
    live: live !== '0',
  });
}
