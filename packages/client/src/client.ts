import type { Endpoints } from '@aepkit/binding-http/client';
import type { Sendable } from '@aepkit/envelope';

import type { MemoryOptions } from './resume/memory.js';
import type { ReconnectOptions } from './resume/reconnector.js';
import type { SubscribeOptions } from './resume/subscribe-options.js';
import type { Subscription } from './resume/subscription.js';

export type { Sendable };

export interface SendOptions {
  /** Aborts the call, which fails with `aborted`. Events in flight may still arrive. */
  readonly signal?: AbortSignal | undefined;
}

/** What `connect(url, options)` returns, with any transport. `await using` closes it. */
export interface Client extends AsyncDisposable {
  /**
   * Subscribes to Events. Read them with `for await`.
   *
   * @throws ClientError `closed` if the client has been closed
   */
  subscribe(options?: SubscribeOptions): Subscription;
  /**
   * Resolves once the endpoint has stored the Events.
   *
   * @throws ClientError if they're rejected or can't be delivered
   */
  send<const T>(events: Sendable<T>, options?: SendOptions): Promise<unknown>;
  /** Ends all subscriptions. Pending `send` calls fail with `closed`. */
  close(): Promise<void>;
}

/** The `connect` options that WebSocket and HTTP have in common. */
export interface ClientOptions extends MemoryOptions, ReconnectOptions {
  /** The access token. It never appears in a status, an error or a frame. */
  readonly token?: string | undefined;
  /** Extra request headers. A browser's WebSocket can't send any. */
  readonly headers?: Readonly<Record<string, string>> | undefined;
  /** Closes the client. */
  readonly signal?: AbortSignal | undefined;
  /**
   * URLs for an endpoint with custom paths, such as those that `discover` returns. They can be
   * relative to the base URL.
   * @defaultValue `events`, `stream` and `socket` under the base URL
   */
  readonly endpoints?: Endpoints | undefined;
}
