import { checkDuration, MAX_TIMER_MS } from '@aepkit/envelope/internal';
import { type CursorRecord, type DataFrame } from '@aepkit/weida-codec';

import { type ConnectOptions, Dialer, type Target } from './dialer.js';
import { asIndeterminate, errorOf, ignoreError, toWeidaError, WeidaError } from './errors.js';
import { Message } from './message.js';
import { DEFAULT_TIMEOUT_MS, guaranteesOf, limitsOf } from './options.js';
import { checkPath, encodeHead, isStreamed, type Metadata, type Payload, toOutgoing, writeTransfer } from './payload.js';
import { type Session } from './session.js';
import { Subscriber, type SubscriberOptions, type Subscription } from './subscription.js';
import { transportOf } from './transport/address.js';
import { type Stream } from './transport/stream.js';
import { Cancellation, Condition, onAbort } from './waiting.js';

/** Maximum number of unfinished calls for one path. */
const MAX_CALLS = 16_384;

/** Options of a request or push. */
export interface CallOptions extends Readonly<Metadata> {
  /** Cancels the call, and also the reading of its reply. */
  readonly signal?: AbortSignal | undefined;
  /**
   * Time until the reply starts or the push is sent, in milliseconds. It includes the wait for a connection. Default: 30,000, not counting
   * the upload of an async iterable.
   */
  readonly timeoutMs?: number | undefined;
}

/** Options of a push. */
export interface PushOptions extends CallOptions {
  /** Asks a queue to report these levels (weida §6.7). The push then lasts until the report ends. Unix sockets cannot carry such a report. */
  readonly report?: { readonly levels: readonly number[]; readonly onRecord: (record: CursorRecord) => void } | undefined;
}

/** The connection for the calls to one path. */
interface Route {
  readonly dialer: Dialer;
  readonly calls: Set<Cancellation>;
  /** Closes the connection if it is not used. */
  readonly idleTimer: NodeJS.Timeout;
}

/** A call that has its stream. `upload` sends an encoded header with the payload. */
interface Call {
  readonly session: Session;
  readonly stream: Stream;
  readonly header: DataFrame;
  readonly cancellation: Cancellation;
  readonly upload: (head: Uint8Array) => Promise<void>;
}

/**
 * Creates a client. It connects at the first call, so the server can start later.
 *
 * @throws {@link WeidaError} `invalid-argument` or `unavailable` for the address; `RangeError` for an invalid option
 */
export function connect(address: string, options: ConnectOptions = {}): Peer {
  if (![undefined, 'chunks', 'plain'].includes(options.framing)) throw new RangeError('framing must be chunks or plain');
  return new Peer({ transport: transportOf(address), limits: limitsOf(options), guarantees: guaranteesOf(options, options.ordering), options });
}

/** The connecting side. It never sends a message twice. Its calls throw {@link WeidaError}. */
export class Peer implements AsyncDisposable {
  readonly #target: Target;
  readonly #routes = new Map<string, Route>();
  readonly #subscriptions = new Set<Dialer>();
  readonly #changed = new Condition();
  #isClosing = false;

  constructor(target: Target) {
    this.#target = target;
  }

  /** Sends a request. Resolves when the reply starts, which can be before a streamed request has ended (weida §9.1). */
  request(path: string, payload: Payload = '', options: CallOptions = {}): Promise<Message> {
    return this.#call('bidi', path, payload, options, async ({ session, stream, header, upload }) => {
      // If the upload fails, the reply direction has the reason.
      upload(encodeHead(header, session.agreed)).catch(ignoreError);
      if (await stream.hasAnswer()) return new Message(await session.readReply(stream));
      const silence = `the connection ended without a reply. Check that the server still runs and that ${path} takes requests`;
      throw asIndeterminate(errorOf(stream.failure ?? new WeidaError('connection-lost', silence)));
    });
  }

  /**
   * Sends a one-way message. Resolves when the transport of the server has all bytes, which does not mean that they were processed (weida §9.2).
   * A later rejection goes to `onError`. Waits while the server is not reading.
   */
  push(path: string, payload: Payload, options: PushOptions = {}): Promise<void> {
    return this.#call('uni', path, payload, options, async (call) => {
      if (options.report !== undefined) return pushWithReport(call, options.report);
      const { session, stream, header, upload } = call;
      await upload(session.encodeNumbered(header));
      session.taken(stream).catch((error: unknown) => this.#target.options.onError?.(toWeidaError(error)));
    });
  }

  /** Subscribes to topics at a path. In a filter, `*` is one segment and a final `#` is the rest. Default: all topics. */
  subscribe(path: string, filter: string | readonly string[] = '', options: Pick<CallOptions, 'signal'> = {}): Subscription {
    return this.addSubscriber({ path, filters: [filter].flat(), signal: options.signal, toMessage: (transfer) => new Message(transfer) });
  }

  /** @internal For `consume`. */
  addSubscriber<M>(options: SubscriberOptions<M>): Subscription<M> {
    this.#checkOpen();
    const subscriber = new Subscriber(this.#target, options);
    this.#subscriptions.add(subscriber.dialer);
    void subscriber.finished.then(() => this.#subscriptions.delete(subscriber.dialer));
    return subscriber;
  }

  /**
   * Rejects new calls, waits until all requests have their replies and the server has taken all pushes, and closes. Subscriptions end after
   * the messages that have arrived. Resolves to false if it had to abort a transfer.
   *
   * @param timeoutMs maximum wait. Default: 30,000
   */
  async drain(timeoutMs: number = DEFAULT_TIMEOUT_MS): Promise<boolean> {
    checkDuration('timeoutMs', timeoutMs, 0);
    this.#isClosing = true;
    const drainRoute = async ({ dialer, calls, idleTimer }: Route): Promise<boolean> => {
      clearTimeout(idleTimer);
      const isDone = await this.#changed.until(() => calls.size === 0, timeoutMs);
      for (const call of calls) call.cancel(new WeidaError('shutdown', 'the client closed before the call was finished. Use drain() to wait longer'));
      await dialer.drain(0);
      return isDone;
    };
    const results = await Promise.all([...[...this.#routes.values()].map(drainRoute), ...[...this.#subscriptions].map((dialer) => dialer.drain(timeoutMs))]);
    return results.every(Boolean);
  }

  /** Drains for at most `shutdownTimeoutMs`. Afterwards, nothing keeps the process alive. */
  async close(): Promise<void> {
    await this.drain(this.#target.limits.shutdownTimeoutMs);
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  /** Opens a stream and runs a call on it, with its timeout and signal. */
  async #call<T>(kind: 'uni' | 'bidi', path: string, payload: Payload, options: CallOptions, run: (call: Call) => Promise<T>): Promise<T> {
    const timeoutMs = checkDuration('timeoutMs', options.timeoutMs ?? DEFAULT_TIMEOUT_MS);
    const { header, body } = toOutgoing(path, payload, options);
    const { dialer, calls, idleTimer } = this.#route(path);
    const cancellation = new Cancellation();
    let isUploading = false;
    const timer = setTimeout(() => {
      if (isUploading || timeoutMs === Infinity) return;
      const advice = dialer.lastError?.message ?? 'check the server, or allow more time';
      cancellation.cancel(new WeidaError('timeout', `the call to ${path} took more than ${timeoutMs} ms: ${advice}`, { cause: dialer.lastError }));
    }, Math.min(timeoutMs, MAX_TIMER_MS));
    const stopListening = onAbort(options.signal, (error) => cancellation.cancel(error));
    const forget = (): void => {
      stopListening();
      calls.delete(cancellation);
      idleTimer.refresh();
      this.#changed.notify();
    };
    calls.add(cancellation);
    let opened: Stream | undefined;
    try {
      const { session, stream } = await dialer.open(kind, cancellation);
      opened = stream;
      cancellation.onCancel((error) => stream.cancel(error));
      const upload = async (head: Uint8Array): Promise<void> => {
        isUploading = isStreamed(body) && options.timeoutMs === undefined;
        await writeTransfer(stream, head, body).finally(() => {
          if (isUploading) timer.refresh();
          isUploading = false;
        });
      };
      return await run({ session, stream, header, cancellation, upload });
    } catch (cause) {
      opened?.cancel();
      throw toWeidaError(cause);
    } finally {
      clearTimeout(timer);
      if (opened === undefined) forget();
      else opened.onClose(forget);
    }
  }

  #route(path: string): Route {
    this.#checkOpen();
    const route = this.#routes.get(path) ?? this.#addRoute(path);
    if (route.calls.size >= MAX_CALLS) throw new WeidaError('limit-exceeded', `${MAX_CALLS} calls to ${path} are unfinished. Await some before you start more`);
    return route;
  }

  #addRoute(path: string): Route {
    checkPath(path);
    const closeIfUnused = (): void => {
      if (route.calls.size > 0) return;
      this.#routes.delete(path);
      void route.dialer.drain(0);
    };
    const idleTimer = setTimeout(closeIfUnused, Math.min(this.#target.limits.idleTimeoutMs, MAX_TIMER_MS)).unref();
    const route: Route = { dialer: new Dialer(this.#target, path), calls: new Set(), idleTimer };
    this.#routes.set(path, route);
    return route;
  }

  #checkOpen(): void {
    if (this.#isClosing) throw new WeidaError('shutdown', 'the client is closed. Call connect() again');
  }
}

async function pushWithReport({ session, stream, header, cancellation, upload }: Call, { levels, onRecord }: NonNullable<PushOptions['report']>): Promise<void> {
  if (!session.link.canServerReport) throw new WeidaError('unsupported', 'a Unix socket cannot carry a report to the client. Use request() to get a confirmation');
  const ended = Promise.withResolvers<WeidaError | undefined>();
  const order = session.orderReport(levels, { onRecord, onEnd: ended.resolve });
  try {
    await upload(session.encodeNumbered({ ...header, ...order }));
    await session.taken(stream);
    const error = await cancellation.race(ended.promise).catch(toWeidaError);
    if (error !== undefined) throw asIndeterminate(error);
  } finally {
    session.endReport(order.reportId);
  }
}
