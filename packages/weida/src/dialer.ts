import { backgroundTimers, delay, systemTimers } from '@aepkit/utils';
import { backoffMs } from '@aepkit/utils/http';
import { APPLICATION_CODE } from '@aepkit/weida-codec';

import { dispatch } from './dispatch.js';
import { toWeidaError, WeidaError, type WeidaErrorCode } from './errors.js';
import type { Reports } from './reports.js';
import { respond, Session, type Transfer } from './session.js';
import type { Connector, Link, StreamUse } from './transport/link.js';
import type { Stream } from './transport/stream.js';
import type { Cancellation } from './waiting.js';
import { formatWarning } from './warnings.js';

const BACKOFF = { minMs: 100, maxMs: 5000 };
/** This many in a row take a few seconds. A reconnect is routine. */
const FAILURES_BEFORE_WARNING = 6;
/** A connection that lasts this long resets the backoff. */
const STABLE_MS = 1000;
/** Delay before retrying to open a stream, on top of any reconnect backoff. */
const OPEN_RETRY_MS = 20;
/** Includes `rejected`, because a restarted server rejects the old link's token. */
const RETRYABLE: readonly WeidaErrorCode[] = [
  'unreachable',
  'connection-lost',
  'shutdown',
  'restarting',
  'limit-exceeded',
  'timeout',
  'rejected',
];

export interface OpenedStream {
  readonly session: Session;
  readonly stream: Stream;
}

/**
 * Maintains a client's connection for one path (weida §2.5). It connects on demand, and backs off
 * after failures.
 */
export class Dialer {
  /** Why there is no connection. */
  lastError: WeidaError | undefined;
  readonly #connector: Connector;
  readonly #path: string;
  readonly #onTransfer: ((transfer: Transfer) => void) | undefined;
  readonly #closed = new AbortController();
  /** The current link, and earlier ones whose streams have not ended. */
  readonly #links = new Set<Link>();
  /** The current session, or the attempt to get one. */
  #attempt: Promise<Session> | undefined;
  #lastSession: Session | undefined;
  #failures = 0;

  /**
   * @param onTransfer receives the server's messages for this path, which are otherwise rejected
   */
  constructor(connector: Connector, path: string, onTransfer?: (transfer: Transfer) => void) {
    this.#connector = connector;
    this.#path = path;
    this.#onTransfer = onTransfer;
  }

  get isClosed(): boolean {
    return this.#closed.signal.aborted;
  }

  /** The reports that this side has requested. Those of earlier connections ended with them. */
  get reports(): Reports | undefined {
    return this.#lastSession?.reports;
  }

  /** A HELLO timeout (cause `timeout`) is retried too, because the server may simply be full. */
  shouldRetry(error: WeidaError): boolean {
    return (
      !this.isClosed &&
      this.#connector.settings.options.reconnect !== false &&
      (RETRYABLE.includes(error.code) || error.cause === 'timeout')
    );
  }

  /** Returns the current session, making one connection attempt if there is none. */
  session(): Promise<Session> {
    this.#attempt ??= this.#connect();
    return this.#attempt;
  }

  /** Like `open`, but only if that needs no waiting. */
  openNow(use: StreamUse): OpenedStream | undefined {
    const session = this.#lastSession;
    if (session === undefined || session.link.endReason !== undefined) return undefined;
    const stream = session.link.openNow?.(use);
    return stream && { session, stream };
  }

  /**
   * Opens a stream, retrying until the call is canceled. That's safe because nothing has been sent
   * yet.
   *
   * @param expectsReport whether the server will need a stream of its own
   */
  async open(
    cancellation: Cancellation,
    use: StreamUse,
    expectsReport: boolean,
  ): Promise<OpenedStream> {
    for (;;) {
      try {
        const session = await cancellation.race(this.session());
        const parking = expectsReport ? session.link.expectStreams?.() : undefined;
        if (parking !== undefined) await cancellation.race(parking);
        return { session, stream: await session.link.open(cancellation, use) };
      } catch (error) {
        if (!this.shouldRetry(toWeidaError(error))) throw error;
        await cancellation.race(delay(backgroundTimers, OPEN_RETRY_MS));
      }
    }
  }

  /**
   * Stops reconnecting, and closes once open streams finish or the timeout expires. Resolves to
   * false if a stream was aborted.
   */
  async drain(timeoutMs: number): Promise<boolean> {
    this.#closed.abort();
    const results = await Promise.all([...this.#links].map((link) => link.drain(timeoutMs)));
    return results.every(Boolean);
  }

  async #connect(): Promise<Session> {
    const { options } = this.#connector.settings;
    try {
      // Skip the backoff if the server announced a restart, but only once, to avoid a busy loop.
      const immediateRetries = this.lastError?.code === 'restarting' ? 1 : 0;
      const mustWait = this.#failures > immediateRetries && options.reconnect !== false;
      // This timer deliberately keeps a subscriber's process alive while the server is down.
      if (mustWait) {
        await delay(systemTimers, backoffMs(this.#failures - 1, BACKOFF), this.#closed.signal);
      }

      const link = await this.#connector.connect(this.#closed.signal);
      const session = await this.#start(link);
      const startedAt = performance.now();
      void session.ended.then((reason) => {
        if (performance.now() - startedAt >= STABLE_MS) this.#failures = 0;
        this.#recordFailure(reason);
      });
      this.#lastSession = session;
      this.lastError = undefined;
      options.onStatus?.({ type: 'connected', path: this.#path });
      return session;
    } catch (error) {
      this.#recordFailure(toWeidaError(error));
      throw error;
    }
  }

  async #start(link: Link): Promise<Session> {
    this.#links.add(link);
    void link.closed().then(() => this.#links.delete(link));
    const onTransfer = (transfer: Transfer): void => {
      const isSubscribedPath =
        this.#onTransfer !== undefined && transfer.header.endpoint === this.#path;
      if (transfer.stream.role === 'initiating') {
        // A client does not take requests.
        const decision = dispatch('bidi', isSubscribedPath ? 'subscriber' : undefined);
        if (decision.action === 'reject') respond(transfer, decision.reply, decision.stop);
      } else if (isSubscribedPath) {
        this.#onTransfer(transfer);
      } else {
        respond(transfer, undefined, APPLICATION_CODE.unknownEndpoint);
      }
    };
    const session = new Session(link, { onTransfer });
    if (this.isClosed) link.close(new WeidaError('shutdown'));
    await session.ready;
    // The server checks this too, but on a socket it can only hang up without giving a reason.
    if (session.agreed?.guarantees.ordering !== link.settings.guarantees.required?.ordering) {
      link.close(
        new WeidaError(
          'negotiation-failed',
          'the server does not offer this ordering. Connect without the option',
        ),
      );
    }
    if (link.endReason !== undefined) throw link.endReason;
    return session;
  }

  #recordFailure(error: WeidaError): void {
    this.#attempt = undefined;
    this.#failures++;
    this.lastError = error;
    if (this.isClosed) return;
    const { options, warn } = this.#connector.settings;
    if (options.onStatus !== undefined) {
      options.onStatus({ type: 'disconnected', path: this.#path, error });
    } else if (this.#failures === FAILURES_BEFORE_WARNING && this.shouldRetry(error)) {
      warn('outage', formatWarning('still trying to connect', error, 'onStatus'));
    }
  }
}
