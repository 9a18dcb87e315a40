import { checkInteger, coalesced } from '@aepkit/utils';
import { DEFAULT_BROKER_LIMITS, LEVEL } from '@aepkit/weida-codec';

import { toWeidaError, WeidaError } from '../errors.js';
import { Message } from '../message.js';
import type { Peer } from '../peer.js';
import type { Session, Transfer } from '../session.js';
import type { Subscription } from '../subscription.js';

const DEFAULT_CREDIT = 32;

/** Options of {@link consume}. */
export interface ConsumeOptions {
  /** Topic filter. Default: all messages. */
  readonly filter?: string | undefined;
  /**
   * Maximum number of messages that this consumer has received but not yet processed or released,
   * up to 256. Default: 32.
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

  /**
   * Ends our report to the queue. The queue removes the message only if that report has the level
   * Processed.
   */
  override endReport(): Promise<boolean> {
    this.#settling ??= this.#settle();
    return this.#settling;
  }

  async #settle(): Promise<boolean> {
    const isTaken = await super.endReport();
    if (!this.transfer.stream.isReadEnded) this.discard();
    if (isTaken) {
      this.#onSettled();
    } else if (this.header.reportId !== undefined) {
      // The queue would wait for the failed report for ever. Closing the connection returns the
      // message to the queue.
      this.transfer.session.link.close(new WeidaError('connection-lost'));
    }
    return isTaken;
  }
}

/**
 * Returns the messages of a queue. The queue only sends as many as we grant it ("credit", weida
 * §6.6). Each message that you process or release grants another one.
 */
export function consume(
  peer: Peer,
  path: string,
  options: ConsumeOptions = {},
): Subscription<Delivery> {
  const { filter = '', signal } = options;
  const credit = checkInteger(
    'credit',
    options.credit ?? DEFAULT_CREDIT,
    1,
    DEFAULT_BROKER_LIMITS.maxUnsettled,
  );
  // Credit starts again with each connection, so each session has its own `limit`, and its own
  // function to raise it.
  const grantAnother = new WeakMap<Session, () => void>();

  function onSubscribed(session: Session): Promise<void> {
    let limit = credit;
    // A CREDIT frame states the total so far. So we send one frame at a time, and the next one
    // includes all grants made meanwhile.
    const sendCredit = coalesced(() =>
      session.send({ kind: 'CREDIT', endpoint: path, filter, limit }),
    );
    grantAnother.set(session, () => {
      limit++;
      sendCredit().catch((error: unknown) => session.link.close(toWeidaError(error)));
    });
    return sendCredit();
  }

  const toMessage = (transfer: Transfer): Delivery =>
    new Delivery(transfer, () => grantAnother.get(transfer.session)?.());
  return peer.addSubscriber({ path, filters: [filter], signal, toMessage, onSubscribed });
}
