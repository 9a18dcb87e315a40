import { type SubscriptionFrame } from '@aepkit/weida-codec';

import { Dialer, type Target } from './dialer.js';
import { ignoreError, toWeidaError, WeidaError } from './errors.js';
import { Inbox, type Messages } from './inbox.js';
import { type Message } from './message.js';
import { encodeHead } from './payload.js';
import { type Session, type Transfer } from './session.js';
import { onAbort } from './waiting.js';

/** The messages of a subscription. It subscribes again after each reconnect. */
export interface Subscription<M = Message> extends Messages<M> {
  /** Resolves when the server has read the filters for the first time. Publications from then on are sent to this subscriber. */
  readonly ready: Promise<void>;
}

/** Description of a subscription. */
export interface SubscriberOptions<M> {
  readonly path: string;
  readonly filters: readonly string[];
  readonly signal: AbortSignal | undefined;
  readonly toMessage: (transfer: Transfer) => M;
  /** Called after the filters were sent on a new connection. */
  readonly onSubscribed?: (session: Session) => Promise<void>;
}

/** A subscription with a connection of its own. So a slow one delays no other, and closing it needs no UNSUBSCRIBE. */
export class Subscriber<M> extends Inbox<M> implements Subscription<M> {
  readonly ready: Promise<void>;
  readonly dialer: Dialer;
  /** Resolves when it has stopped connecting. */
  readonly finished: Promise<void>;

  constructor(target: Target, options: SubscriberOptions<M>) {
    const { path: endpoint, filters } = options;
    const { limits } = target;
    if (filters.length === 0 || filters.length > limits.maxSubscriptions) {
      throw new WeidaError('invalid-argument', `a subscription needs 1 to ${limits.maxSubscriptions} filters`);
    }
    const frames = filters.map((filter): SubscriptionFrame<'SUBSCRIBE'> => ({ kind: 'SUBSCRIBE', endpoint, filter }));
    for (const frame of frames) encodeHead(frame);
    super(limits, options.toMessage, () => void this.dialer.drain(limits.shutdownTimeoutMs));
    this.dialer = new Dialer(target, endpoint, (transfer) => this.add(transfer));
    const ready = Promise.withResolvers<undefined>();
    const stopListening = onAbort(options.signal, () => this.close());
    this.ready = ready.promise;
    this.ready.catch(ignoreError);
    this.finished = this.#keepSubscribed(async (session) => {
      await session.link.expectStreams?.();
      for (const frame of frames) await session.send(frame);
      await options.onSubscribed?.(session);
      ready.resolve(undefined);
    }).then((error) => {
      stopListening();
      ready.reject(error);
      this.end(this.dialer.isClosed ? undefined : error);
    });
  }

  /** Subscribes on each new connection. Resolves to the error that ended the last one. */
  async #keepSubscribed(subscribe: (session: Session) => Promise<void>): Promise<WeidaError> {
    for (;;) {
      const error = await this.dialer.session().then((session) => {
        subscribe(session).catch((cause: unknown) => session.link.close(toWeidaError(cause)));
        return session.ended;
      }, toWeidaError);
      if (!this.dialer.shouldRetry(error)) return error;
    }
  }
}
