import type { StreamTransport } from '@aepkit/binding';
import { openStream, streamUrl } from '@aepkit/binding-sse/internal/client';
import { type Optional, resolveLimits } from '@aepkit/utils';
import type { FetchLike } from '@aepkit/utils/http';

import type { AddressLookup } from '../address.js';
import type { ClientOptions } from '../client.js';
import { Diagnosis } from '../diagnosis.js';
import { httpTarget } from './http-target.js';

const LIMITS = {
  /**
   * Maximum URL length. nginx accepts 8 KB.
   * @defaultValue 7_500
   */
  maxUrlChars: 7_500,
};

export type SseLimits = Optional<typeof LIMITS>;

export interface SseTransportOptions extends ClientOptions, SseLimits {
  /** The base URL. */
  readonly url: string | URL | AddressLookup;
  readonly fetch?: FetchLike | undefined;
}

/**
 * Opens event streams (AEP-0003 §3.3), and explains why a request got no response.
 *
 * @throws RangeError or TypeError if an option is invalid
 */
export function sseTransport(options: SseTransportOptions): StreamTransport {
  const { fetch } = options;
  const { maxUrlChars } = resolveLimits(options, LIMITS);
  const target = httpTarget(options, 'stream');
  for (const name of ['filter', 'capture', 'from', 'live']) {
    if (typeof target !== 'function' && new URL(target.url).searchParams.has(name)) {
      throw new TypeError(`url must not contain the parameter ${name}. Use the option instead`);
    }
  }
  const diagnosis = new Diagnosis(fetch);

  return {
    async open(request, limits) {
      const { url, headers } = typeof target === 'function' ? await target(limits.signal) : target;
      try {
        const response = await openStream(url, request, { ...limits, headers, fetch });
        diagnosis.connected();
        return response;
      } catch (cause) {
        if (limits.signal.aborted) throw cause;
        throw await diagnosis.toError(cause, url);
      }
    },

    fit(request, positions) {
      // If the address isn't known yet, rely on the headroom between our limit and a proxy's.
      let { length } = streamUrl(typeof target === 'function' ? '' : target.url, request);
      const overflow = positions.findIndex((position, index) => {
        length += encodeURIComponent((index === 0 ? '' : ',') + JSON.stringify(position)).length;
        return length > maxUrlChars;
      });
      return overflow < 0 ? positions.length : overflow;
    },
  };
}
