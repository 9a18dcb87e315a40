import { type Interest, RouteError } from '@aepkit/binding';
import { CURSOR, PREFIXES, REDELIVERIES } from '@aepkit/binding/internal';
import { defined, tryParseJson } from '@aepkit/utils';
import { queryParameters } from '@aepkit/utils/http';

const MAX_QUERY_CHARS = 65_536;
const AEP_NAMES = ['filter', 'capture', 'from', 'live', 'access_token'] as const;

type Name = (typeof AEP_NAMES)[number] | typeof CURSOR | typeof PREFIXES | typeof REDELIVERIES;

/** The decoded query of `GET /stream` (AEP-0003 §3.3). */
export type StreamParameters = ReadonlyMap<Name, string>;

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
  return queryParameters(url, [...AEP_NAMES, CURSOR, PREFIXES, REDELIVERIES], 'invalid-filter');
}

/** Converts the query for a backend, which validates it. */
export function toInterest(parameters: StreamParameters): Interest {
  const asJson = (text: string | undefined) => (text === undefined ? undefined : { text });
  const prefixes = parameters.get(PREFIXES);
  return defined({
    filter: asJson(parameters.get('filter')),
    // Malformed text is passed on to be refused. Dropping it would deliver too much.
    prefixes: prefixes === undefined ? undefined : (tryParseJson(prefixes) ?? prefixes),
    capture: parameters.get('capture'),
    from: asJson(parameters.get('from')),
    cursor: parameters.get(CURSOR),
    redeliveries: parameters.get(REDELIVERIES) === '1' ? true : undefined,
    live: parameters.get('live') !== '0',
  });
}
