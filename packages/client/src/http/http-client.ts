import type { AddressLookup } from '../address.js';
import type { ClientOptions } from '../client.js';
import { RequestClient } from '../resume/request-client.js';
import type { StreamOptions } from '../resume/stream-parts.js';
import { HttpUploader, type UploadOptions } from './http-uploader.js';
import { SseSubscription } from './sse-subscription.js';
import type { SseLimits } from './stream-request.js';

/** Set a limit to `Infinity` to disable it. */
export type HttpClientOptions = ClientOptions & UploadOptions & SseLimits;

/** A client that sends by POST (AEP-0003 §3.2), and reads Server-Sent Events (§3.3). */
export class HttpClient extends RequestClient<SseSubscription> {
  protected readonly uploader: HttpUploader;
  readonly #url: string | URL | AddressLookup;
  readonly #options: HttpClientOptions;

  constructor(url: string | URL | AddressLookup, options: HttpClientOptions) {
    super(options.signal);
    this.#url = url;
    this.#options = options;
    this.uploader = new HttpUploader({ ...options, url });
  }

  protected createSubscription(options: StreamOptions): SseSubscription {
    return new SseSubscription({ ...this.#options, ...options, url: this.#url });
  }
}

/**
 * Creates a client for the endpoint at a base URL. It only needs `fetch`. To send commands, use the
 * WebSocket client.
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
): HttpClient {
  return new HttpClient(url, options);
}
