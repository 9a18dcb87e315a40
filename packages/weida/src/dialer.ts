import { backgroundTimers, backoffMs, delay, systemTimers } from '@aepkit/envelope/internal';
import { APPLICATION_CODE, type GuaranteeSet } from '@aepkit/weida-codec';

import { toWeidaError, WeidaError, type WeidaErrorCode } from './errors.js';
import { type CommonOptions, type Limits } from './options.js';
import { answer, Session, type Transfer } from './session.js';
import { type Link, type Transport } from './transport/link.js';
import { type Stream } from './transport/stream.js';
import { type Cancellation } from './waiting.js';

const BACKOFF = { minMs: 100, maxMs: 5000 };
/** A connection that has lasted this long resets the delay between attempts, in milliseconds. */
const STABLE_MS = 1000;
/** Delay before the next try to open a stream on a connected link, in milliseconds. */
const OPEN_RETRY_MS = 20;
/** Errors after which another attempt can succeed. */
const TEMPORARY: readonly WeidaErrorCode[] = ['unreachable', 'connection-lost', 'shutdown', 'restarting', 'limit-exceeded', 'timeout', 'rejected'];

/** A change of the connection for one path or subscription. `disconnected` also reports each failed attempt. */
export type Status = { readonly type: 'connected'; readonly path: string } | { readonly type: 'disconnected'; readonly path: string; readonly error: WeidaError };

/** Options of `connect`. */
export interface ConnectOptions extends CommonOptions {
  /** If false, calls fail instead of waiting for the server, and a subscription ends with its connection. Default: true. */
  readonly reconnect?: boolean | undefined;
  /** Numbers pushes and publications. `detect` sets `message.missed`. `reassemble` also restores their order. Default: no numbers. */
  readonly ordering?: 'detect' | 'reassemble' | undefined;
  /** The user that the server of a Unix socket must run as. Default: any user. */
  readonly serverUid?: number | undefined;
  /** `plain` is for old servers without the chunk layer. It cannot always tell a cut payload from a whole one. Default: `chunks`. */
  readonly framing?: 'chunks' | 'plain' | undefined;
  /** Called when a connection starts or ends. It must not throw. */
  readonly onStatus?: ((status: Status) => void) | undefined;
}

/** The server that a client connects to, with its settings. */
export interface Target {
  readonly transport: Transport;
  readonly limits: Limits;
  readonly guarantees: GuaranteeSet;
  readonly options: ConnectOptions;
}

/** The connection for one path (weida §2.5). Connects when it is needed, with growing delays after failures. */
export class Dialer {
  /** Why there is no connection. */
  lastError: WeidaError | undefined;
  readonly #target: Target;
  readonly #path: string;
  readonly #onTransfer: ((transfer: Transfer) => void) | undefined;
  readonly #closed = new AbortController();
  /** The current link, and earlier ones whose streams have not ended. */
  readonly #links = new Set<Link>();
  #attempt: Promise<Session> | undefined;
  #failures = 0;

  constructor(target: Target, path: string, onTransfer?: (transfer: Transfer) => void) {
    this.#target = target;
    this.#path = path;
    this.#onTransfer = onTransfer;
  }

  get isClosed(): boolean {
    return this.#closed.signal.aborted;
  }

  /** Returns whether to try again after an error. A HELLO that timed out counts, because the server may be full. */
  shouldRetry(error: WeidaError): boolean {
    return !this.isClosed && this.#target.options.reconnect !== false && (TEMPORARY.includes(error.code) || error.cause === 'timeout');
  }

  /** Returns the session, after one attempt to connect if there is none. */
  session(): Promise<Session> {
    return (this.#attempt ??= this.#connect());
  }

  /** Opens a stream. Tries until the call is canceled, which is safe because nothing was sent yet. */
  async open(kind: 'uni' | 'bidi', cancellation: Cancellation): Promise<{ session: Session; stream: Stream }> {
    for (;;) {
      try {
        const session = await cancellation.race(this.session());
        return { session, stream: await session.link.open(kind, cancellation) };
      } catch (error) {
        if (!this.shouldRetry(toWeidaError(error))) throw error;
        await cancellation.race(delay(backgroundTimers, OPEN_RETRY_MS));
      }
    }
  }

  /** Stops connecting, and closes when the open streams have ended or the time has passed. Resolves to false if it aborted a stream. */
  async drain(timeoutMs: number): Promise<boolean> {
    this.#closed.abort();
    const results = await Promise.all([...this.#links].map((link) => link.drain(timeoutMs)));
    return results.every(Boolean);
  }

  async #connect(): Promise<Session> {
    const { transport, limits, options } = this.#target;
    try {
      // RESTARTING skips only the first delay, so that a server cannot cause a busy loop.
      const isRetry = this.#failures > (this.lastError?.code === 'restarting' ? 1 : 0) && options.reconnect !== false;
      if (isRetry) await delay(systemTimers, backoffMs(this.#failures - 1, BACKOFF), this.#closed.signal);
      const session = await this.#start(await transport.connect(limits, options));
      const startedAt = performance.now();
      void session.ended.then((reason) => {
        if (performance.now() - startedAt >= STABLE_MS) this.#failures = 0;
        this.#lost(reason);
      });
      this.lastError = undefined;
      options.onStatus?.({ type: 'connected', path: this.#path });
      return session;
    } catch (error) {
      this.#lost(toWeidaError(error));
      throw error;
    }
  }

  async #start(link: Link): Promise<Session> {
    const { limits, guarantees, options } = this.#target;
    this.#links.add(link);
    void link.closed().then(() => this.#links.delete(link));
    const onTransfer = (transfer: Transfer): void => {
      if (this.#onTransfer !== undefined && transfer.header.endpoint === this.#path) this.#onTransfer(transfer);
      else answer(transfer, undefined, APPLICATION_CODE.unknownEndpoint);
    };
    const session = new Session(link, limits, { offered: guarantees, required: guarantees }, { onTransfer, onError: options.onError });
    if (this.isClosed) link.close(new WeidaError('shutdown'));
    await session.ready;
    // The server would close too, but a socket cannot say why.
    if (session.agreed?.guarantees.ordering !== guarantees.ordering) {
      link.close(new WeidaError('negotiation-failed', 'the server does not offer this ordering. Connect without the option'));
    }
    if (link.endReason !== undefined) throw link.endReason;
    return session;
  }

  #lost(error: WeidaError): void {
    this.#attempt = undefined;
    this.#failures++;
    this.lastError = error;
    if (!this.isClosed) this.#target.options.onStatus?.({ type: 'disconnected', path: this.#path, error });
  }
}
