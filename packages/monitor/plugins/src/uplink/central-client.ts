import { promisify } from 'node:util';
import { gzip } from 'node:zlib';

import type { WireEvent } from '@aepkit/envelope';
import { CodedError, systemTimers, withDeadline } from '@aepkit/utils';
import { bearer, parseRetryAfter, responseObject } from '@aepkit/utils/http';

import { KEYLESS_HEADER, LEFT_OUT_HEADER, UPLINK_HEADER } from '../core/index.js';
import type { UplinkSettings } from './settings.js';

const TIMEOUT_MS = 60_000;
const MAX_DETAIL_CHARS = 200;

/**
 * An unexpected response from the central monitor.
 *
 * - `events-rejected`: it refused the Events because of their size or content.
 * - `request-rejected`: it refused the request for another reason.
 * - `not-a-monitor`: something else is serving this URL.
 */
export class CentralError extends CodedError<
  'events-rejected' | 'request-rejected' | 'not-a-monitor'
> {
  override readonly name = 'CentralError';
  /** The delay from the `Retry-After` header. */
  readonly retryAfterMs: number;

  constructor(code: CentralError['code'], message: string, retryAfterMs = 0) {
    super(code, message);
    this.retryAfterMs = retryAfterMs;
  }
}

type ResponseBody = Readonly<Record<string, unknown>>;

interface RequestOptions extends Pick<RequestInit, 'method' | 'body'> {
  readonly headers?: Readonly<Record<string, string>>;
}

const ADVICE: Readonly<Record<number, string>> = {
  401: 'Check the token in uplink-token-file',
  403: 'Check that the token has the emit scope for all agents, and that no firewall blocks the request',
  404: 'Check the URL, and that the server there is a monitor',
};

/**
 * Creates a client for the monitor that an uplink sends to. Its methods reject with
 * {@link CentralError}, or with the error of `fetch`.
 *
 * @param id identity of this monitor
 * @param closing aborts all requests when the uplink closes
 */
export function createCentralClient(uplink: UplinkSettings, id: string, closing: AbortSignal) {
  function request(
    path: string,
    expectedStatus: number,
    { headers, ...init }: RequestOptions = {},
  ): Promise<{ body: ResponseBody; headers: Headers }> {
    return withDeadline(systemTimers, TIMEOUT_MS, closing, async (signal) => {
      const { url, token } = uplink;
      const response = await fetch(url + path, {
        ...init,
        headers: { ...headers, ...bearer(token) },
        redirect: 'manual',
        signal,
      });
      const body = await responseObject(response);
      if (response.status === expectedStatus) return { body, headers: response.headers };
      throw response.status < 400 ? notAMonitor() : toCentralError(response, body, token);
    });
  }

  return {
    /** Returns the offset in our log up to which the central monitor has all Events. */
    async offset(): Promise<number> {
      const { offset } = (await request(`api/uplinks/${id}`, 200)).body;
      if (typeof offset !== 'number' || !Number.isSafeInteger(offset) || offset < 0) {
        throw notAMonitor();
      }
      return offset;
    },

    /** Sends a range of Events and returns those stored, which excludes other senders' sessions. */
    async send(
      events: readonly WireEvent[],
      { after, through, isKeyless }: { after: number; through: number; isKeyless: boolean },
    ): Promise<readonly WireEvent[]> {
      const body = await promisify(gzip)(events.map(({ json }) => `${json}\n`).join(''));
      const headers = {
        'aep-version': '0.1',
        'content-type': 'application/x-ndjson',
        'content-encoding': 'gzip',
        [UPLINK_HEADER]: `${id} ${after} ${through}`,
        ...(isKeyless ? { [KEYLESS_HEADER]: 'true' } : {}),
      };
      const response = await request('api/import/events', 202, { method: 'POST', body, headers });
      if (response.body.accepted !== events.length) throw notAMonitor();
      const leftOut = new Set(response.headers.get(LEFT_OUT_HEADER)?.split(','));
      return events.filter((_, index) => !leftOut.has(String(index)));
    },
  };
}

function notAMonitor(): CentralError {
  return new CentralError(
    'not-a-monitor',
    "the response didn't come from a monitor. Check the URL, and that no proxy redirects it or asks for a login",
  );
}

function toCentralError(
  response: Response,
  body: ResponseBody,
  token: string | undefined,
): CentralError {
  const { status } = response;
  const reason = typeof body.detail === 'string' ? body.detail : response.statusText;
  // The reason is logged, and a server may quote the request.
  const safeReason = token === undefined ? reason : reason.replaceAll(token, '[token]');
  const detail = safeReason.slice(0, MAX_DETAIL_CHARS);

  // An invalid Event is reported with its index. Any other 400 concerns the request itself, so the
  // same Events are retried.
  const isInvalidEvent = body.error === 'invalid-event' && body.index !== undefined;
  const isAboutEvents = status === 413 || (status === 400 && isInvalidEvent);
  return new CentralError(
    isAboutEvents ? 'events-rejected' : 'request-rejected',
    `it responded with ${status} (${detail}). ${ADVICE[status] ?? 'The uplink will retry'}`,
    parseRetryAfter(response.headers.get('retry-after')) ?? 0,
  );
}
