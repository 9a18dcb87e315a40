import { checkDuration } from '@aepkit/envelope/internal';

import { type Authorize, Endpoints } from './endpoints.js';
import { WeidaError } from './errors.js';
import { Inbox, type Messages } from './inbox.js';
import { Message } from './message.js';
import { type CommonOptions, DEFAULT_TIMEOUT_MS, guaranteesOf, limitsOf } from './options.js';
import { Publisher } from './publisher.js';
import { handleRequest, type RequestHandler } from './replier.js';
import { Session } from './session.js';
import { transportOf } from './transport/address.js';
import { type Link, type Listener } from './transport/link.js';
import { onAbort } from './waiting.js';

/** Options of {@link serve}. */
export interface ServeOptions extends CommonOptions {
  /** Default: every user who can open the socket may use every path. */
  readonly authorize?: Authorize | undefined;
  /** Permissions of the socket file. Default: `0o600`, only its owner can connect. */
  readonly socketMode?: number | undefined;
}

/**
 * Starts a server at one or more addresses. Register its paths directly afterwards, before the next `await`.
 *
 * @throws {@link WeidaError} `invalid-argument` or `unavailable` for an address; `RangeError` for an invalid limit
 */
export async function serve(addresses: string | readonly string[], options: ServeOptions = {}): Promise<Server> {
  const transports = [addresses].flat().map(transportOf);
  if (transports.length === 0) throw new WeidaError('invalid-argument', 'serve() needs at least one address');
  const limits = limitsOf(options);
  const endpoints = new Endpoints(limits, options.authorize, options.onError);
  const links = new Set<Link>();
  const listeners: Listener[] = [];
  const server = new Server(endpoints, listeners, links);
  const started = Promise.withResolvers<undefined>();
  // The client chooses the ordering, because the weaker offer counts.
  const offered = guaranteesOf(options, options.coalesce ? 'detect' : 'reassemble');
  const onLink = (link: Link): void => {
    links.add(link);
    void link.closed().then(() => links.delete(link));
    void started.promise.then(() => link.endReason ?? new Session(link, limits, { offered }, endpoints));
  };
  try {
    for (const transport of transports) listeners.push(await transport.listen(limits, options, onLink));
  } catch (error) {
    await server.close();
    throw error;
  }
  // Clients that were waiting must not arrive before the caller has registered its paths.
  setImmediate(() => started.resolve(undefined));
  return server;
}

/** The listening side. Each path has one pattern. Registering a path twice throws `invalid-argument`. */
export class Server implements AsyncDisposable {
  /** @internal For the broker. */
  readonly endpoints: Endpoints;
  readonly #listeners: readonly Listener[];
  readonly #links: ReadonlySet<Link>;
  #stopping: Promise<unknown> | undefined;

  constructor(endpoints: Endpoints, listeners: readonly Listener[], links: ReadonlySet<Link>) {
    this.endpoints = endpoints;
    this.#listeners = listeners;
    this.#links = links;
  }

  /** Answers the requests for a path. Handlers run concurrently. `close` of the result frees the path. */
  reply(path: string, handler: RequestHandler): { close(): void } {
    return { close: this.endpoints.add(path, { pattern: 'replier', onTransfer: (transfer) => void handleRequest(transfer, handler) }) };
  }

  /** Returns the messages that clients push to a path. The loop ends when the server closes or the signal is aborted. */
  pull(path: string, options: { readonly signal?: AbortSignal | undefined } = {}): Messages {
    const cleanups: (() => void)[] = [];
    const inbox = new Inbox(this.endpoints.limits, (transfer) => new Message(transfer), () => cleanups.forEach((cleanup) => cleanup()));
    cleanups.push(this.endpoints.add(path, { pattern: 'puller', onTransfer: (transfer) => inbox.add(transfer), onClose: () => inbox.end() }));
    cleanups.push(onAbort(options.signal, () => inbox.close()));
    return inbox;
  }

  /** Creates the publisher of a path. */
  publisher(path: string): Publisher {
    return new Publisher(this.endpoints, path);
  }

  /**
   * Frees the addresses, waits for the transfers in flight, and closes. Resolves to false if it had to abort a transfer.
   *
   * @param timeoutMs maximum wait. Default: 30,000
   */
  async drain(timeoutMs: number = DEFAULT_TIMEOUT_MS): Promise<boolean> {
    checkDuration('timeoutMs', timeoutMs, 0);
    await (this.#stopping ??= Promise.all(this.#listeners.map(async (listener) => listener.close())));
    const results = await Promise.all([...this.#links].map((link) => link.drain(timeoutMs)));
    this.endpoints.close();
    return results.every(Boolean);
  }

  /** Drains for at most `shutdownTimeoutMs`. Afterwards, nothing keeps the process alive. */
  async close(): Promise<void> {
    await this.drain(this.endpoints.limits.shutdownTimeoutMs);
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }
}
