import { checkInteger, coalesced } from '@aepkit/utils';
import { LEVEL } from '@aepkit/weida-codec';

import { toWeidaError, WeidaError } from '../errors.js';
import { Message } from '../message.js';
import type { Peer } from '../peer.js';
import type { Session, Transfer } from '../session.js';
import type { Subscription } from '../subscription.js';
import { MAX_UNSETTLED } from '../subscription-table.js';

const DEFAULT_CREDIT = 32;

export interface ConsumeOptions {
  /**
   * Topic filter.
   *
   * @defaultValue all messages
   */
  readonly filter?: string | undefined;
  /**
   * Maximum number of unsettled deliveries, up to 256.
   *
   * @defaultValue 32
   */
  readonly credit?: number | undefined;
  /** Ends the loop. */
  readonly signal?: AbortSignal | undefined;
}

/**
 * A message from a queue. Settle it with `processed` or `release`. Otherwise, it returns to the
 * queue when the consumer closes or dies.
 */
export class Delivery extends Message {
  /**
   * 1 for the first delivery. A higher number means that the message may have been processed
   * before.
   */
  readonly attempt: number = Number(this.header.deliveryAttempt ?? 1);
  readonly #onSettled: () => void;
  #settling: Promise<boolean> | undefined;

  /** @internal */
  constructor(transfer: Transfer, onSettled: () => void) {
    super(transfer);
    this.#onSettled = onSettled;
  }

  /**
   * Removes the message from the queue. Resolves to false if the connection was lost, so the
   * message may be redelivered.
   */
  processed(): Promise<boolean> {
    // The queue needs the full length, even if the application has not read the payload. Our queues
    // always announce it.
    this.report(LEVEL.processed, this.header.contentLen ?? this.bytesRead);
    return this.endReport();
  }

  /** Returns the message to the end of the queue, after its `redeliveryDelayMs`. */
  async release(): Promise<void> {
    await this.endReport();
  }

  /** Settles the delivery. The queue removes the message only if Processed was reported. */
  override endReport(): Promise<boolean> {
    this.#settling ??= this.#settle();
    return this.#settling;
  }

  async #settle(): Promise<boolean> {
    const isReceived = await super.endReport();
    if (!this.transfer.stream.isReadEnded) this.discard();
    if (isReceived) {
      this.#onSettled();
    } else if (this.header.reportId !== undefined) {
      // The queue would wait forever for the failed report. Closing the connection requeues the
      // message.
      this.transfer.session.link.close(new WeidaError('connection-lost'));
    }
    return isReceived;
  }
}

/**
 * Consumes messages from a queue. At most `credit` are in flight, and each one that you process or
 * release makes room for another (weida §6.6).
 *
 * @throws {@link WeidaError} if the path or filter is invalid, or the peer is closed
 * @throws RangeError if `credit` is out of range
 */
export function consume(
  peer: Peer,
  path: string,
  options: ConsumeOptions = {},
): Subscription<Delivery> {
  const { filter = '', signal } = options;
  const credit = checkInteger('credit', options.credit ?? DEFAULT_CREDIT, 1, MAX_UNSETTLED);
  // Credit resets on reconnect, so each session tracks its own limit.
  const replenish = new WeakMap<Session, () => void>();

  function onSubscribed(session: Session): Promise<void> {
    let limit = credit;
    // CREDIT is cumulative, so grants made while a frame is in flight can share the next one.
    const sendCredit = coalesced(() =>
      session.send({ kind: 'CREDIT', endpoint: path, filter, limit }),
    );
    replenish.set(session, () => {
      limit++;
      sendCredit().catch((error: unknown) => session.link.close(toWeidaError(error)));
    });
    return sendCredit();
  }

  const toMessage = (transfer: Transfer): Delivery =>
    new Delivery(transfer, () => replenish.get(transfer.session)?.());
  return peer.addSubscriber({ path, filters: [filter], signal, toMessage, onSubscribed });
}
