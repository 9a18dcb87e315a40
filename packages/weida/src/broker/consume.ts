import { checkInteger } from '@aepkit/envelope/internal';
import { DEFAULT_BROKER_LIMITS, LEVEL } from '@aepkit/weida-codec';

import { toWeidaError, WeidaError } from '../errors.js';
import { Message } from '../message.js';
import { type Peer } from '../peer.js';
import { type Session, type Transfer } from '../session.js';
import { type Subscription } from '../subscription.js';
import { Reporter } from './reporter.js';

const DEFAULT_CREDIT = 32;

/** Options of {@link consume}. */
export interface ConsumeOptions {
  /** Topic filter. Default: all messages. */
  readonly filter?: string | undefined;
  /** Maximum number of messages that this consumer has but has not settled, up to 256. Default: 32. */
  readonly credit?: number | undefined;
  /** Ends the loop. */
  readonly signal?: AbortSignal | undefined;
}

/** A message from a queue. Settle it with `processed` or `release`. Otherwise, it returns to the queue when the consumer closes or dies. */
export class Delivery extends Message {
  /** 1 for the first delivery. A higher number means that the message may have been processed before. */
  readonly attempt: number = Number(this.header.deliveryAttempt ?? 1);
  readonly #reporter = new Reporter(this.transfer);
  readonly #onSettled: () => void;
  #settling: Promise<boolean> | undefined;

  constructor(transfer: Transfer, onSettled: () => void) {
    super(transfer);
    this.#onSettled = onSettled;
  }

  /** Removes the message from the queue. Resolves to false if the connection was lost, so the message may be delivered again. */
  processed(): Promise<boolean> {
    this.#reporter.record({ level: LEVEL.processed, offset: this.header.contentLen ?? this.bytesRead });
    return this.#settle();
  }

  /** Returns the message to the end of the queue. */
  async release(): Promise<void> {
    await this.#settle();
  }

  #settle(): Promise<boolean> {
    return (this.#settling ??= this.#reporter.end().then((isTaken) => {
      if (!this.transfer.stream.isReadEnded) this.discard();
      if (isTaken) this.#onSettled();
      // The queue would wait for this report for ever. A new connection gets the message again.
      else if (this.header.reportId !== undefined) this.transfer.session.link.close(new WeidaError('connection-lost'));
      return isTaken;
    }));
  }
}

/** Returns the messages of a queue. Each settled message gives the queue credit for another one (weida §6.6). */
export function consume(peer: Peer, path: string, options: ConsumeOptions = {}): Subscription<Delivery> {
  const { filter = '', signal } = options;
  const credit = checkInteger('credit', options.credit ?? DEFAULT_CREDIT, 1, DEFAULT_BROKER_LIMITS.maxUnsettled);
  // Credit is a total that starts again with each connection.
  const totals = new WeakMap<Session, { limit: number; sent: number }>();

  /** Raises the credit. Only one frame is in flight, and the next one includes all grants since. */
  async function grant(session: Session, more: number): Promise<void> {
    const total = totals.get(session) ?? { limit: 0, sent: 0 };
    const isSending = total.sent < total.limit;
    totals.set(session, total);
    total.limit += more;
    while (!isSending && total.sent < total.limit) {
      const { limit } = total;
      await session.send({ kind: 'CREDIT', endpoint: path, filter, limit });
      total.sent = limit;
    }
  }

  function toMessage(transfer: Transfer): Delivery {
    const { session } = transfer;
    return new Delivery(transfer, () => void grant(session, 1).catch((error: unknown) => session.link.close(toWeidaError(error))));
  }

  return peer.addSubscriber({ path, filters: [filter], signal, toMessage, onSubscribed: (session) => grant(session, credit) });
}
