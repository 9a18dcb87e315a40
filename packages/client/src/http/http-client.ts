import { assertOptions } from '@aepkit/binding/internal';
import { checkOptionNames, defined, type OptionNames } from '@aepkit/utils';
import type { FetchLike } from '@aepkit/utils/http';

import type { AddressLookup } from '../address.js';
import type { ClientOptions } from '../client.js';
import { createClient, type RequestClient } from '../resume/request-client.js';
import type { StreamLimits } from '../resume/stream-parts.js';
import { consumerTransport } from './consumer-transport.js';
import { postTransport, type UploadOptions } from './post-transport.js';
import { type SseLimits, sseTransport } from './sse-transport.js';

/** Set a limit to `Infinity` to disable it. */
export type HttpClientOptions = ClientOptions &
  UploadOptions &
  StreamLimits &
  SseLimits & {
    /**
     * When a browser sends its cookies, as for `fetch`. A page on another origin needs `include`.
     * @defaultValue `same-origin`
     */
    readonly credentials?: 'same-origin' | 'include' | 'omit' | undefined;
  };

const OPTIONS: OptionNames<HttpClientOptions> = {
  token: true,
  headers: true,
  signal: true,
  endpoints: true,
  fetch: true,
  onRetry: true,
  credentials: true,
  maxSeen: true,
  maxSessions: true,
  minBackoffMs: true,
  maxBackoffMs: true,
  maxBatchEvents: true,
  maxBatchBytes: true,
  maxQueuedBytes: true,
  maxAttempts: true,
  maxRetryMs: true,
  requestTimeoutMs: true,
  idleTimeoutMs: true,
  connectTimeoutMs: true,
  maxMessageBytes: true,
  maxUrlChars: true,
};

/**
 * Creates a client for the endpoint at a base URL. It sends by POST (AEP-0003 §3.2) and reads
 * Server-Sent Events (§3.3), so it only needs `fetch`. To send commands, use the WebSocket client.
 *
 * A stream can't be pinged, so it's reopened when a tab wakes up, and otherwise only after
 * `idleTimeoutMs`. Nor can it tell that an endpoint has no replay buffer, so check
 * `capabilities.replay` with `discover`.
 *
 * @throws RangeError or TypeError if the URL or an option is invalid
 * @example
 * ```ts
 * const client = connect('http://127.0.0.1:8787');
 * for await (const event of client.subscribe({ from: 'all', live: false })) {
 *   console.log(event.type);
 * }
 * ```
 */
export function connect(
  url: string | URL | AddressLookup,
  options: HttpClientOptions = {},
): RequestClient {
  assertOptions('connect(url, { token })', options, ['fetch', 'onRetry']);
  checkOptionNames('connect', options, OPTIONS);
  const { credentials } = options;
  const fetch: FetchLike = (input, init) =>
    (options.fetch ?? globalThis.fetch)(input, { ...defined({ credentials }), ...init });
  const settings = { ...options, url, fetch };
  const transport = { ...sseTransport(settings), post: postTransport(settings) };
  return createClient({ ...transport, consumers: consumerTransport(settings) }, options);
}
