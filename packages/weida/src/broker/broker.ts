// A producer sends a message to a queue, and the queue delivers it to one consumer that has
// "credit", which means that it has asked for more. The consumer answers with a report of the
// "levels" that the message reaches. When that report ends, the message is "settled": the queue
// removes it if it has reached the level Processed, and otherwise delivers it again. A producer can
// ask the queue for such a report too.
import { after, backgroundTimers, checkInteger, checkLimit, MAX_TIMER_MS } from '@aepkit/utils';
import {
  APPLICATION_LEVEL_FLOOR,
  type DataFrame,
  DEFAULT_BROKER_LIMITS,
  LEVEL,
  type Uint,
} from '@aepkit/weida-codec';

import { ByteBudget, MESSAGE_OVERHEAD_BYTES } from '../byte-budget.js';
import type { Client, Endpoint, Endpoints } from '../endpoints.js';
import { toWeidaError, WeidaError } from '../errors.js';
import { Message } from '../message.js';
import { toOutgoing, writeTransfer } from '../payload.js';
import { respondWithError } from '../replier.js';
import { Reporter } from '../reporter.js';
import type { Server } from '../server.js';
import { respond, type Transfer } from '../session.js';

const DEFAULT_REDELIVERY_DELAY_MS = 1000;

/** Options of a queue. */
export interface QueueOptions {
  /**
   * Maximum size in bytes: payloads, topics, content types and 1024 bytes per message. Default: 8
   * MiB.
   */
  readonly queueBytes?: number | undefined;
  /**
   * Delay before a released or abandoned message is redelivered, in milliseconds. Default: 1000.
   */
  readonly redeliveryDelayMs?: number | undefined;
  /** Maximum number of deliveries, after which a message moves to `deadLetters`. Default: none. */
  readonly maxAttempts?: number | undefined;
  /**
   * Path of another queue of this broker, which takes the messages that have reached `maxAttempts`.
   * They count against our `queueBytes` until they are processed there.
   */
  readonly deadLetters?: string | undefined;
}

/**
 * Queues in the memory of a server. They keep every accepted message until it is processed or the
 * server closes.
 */
export class Broker {
  readonly #queues: ReadonlyMap<string, Queue>;

  /**
   * Creates a queue at each path. If it throws, it has created none.
   *
   * @throws {@link WeidaError} `invalid-argument` for more than 64 queues, a path in use or
   *   invalid `deadLetters`; `RangeError` for an invalid number
   */
  constructor({ endpoints }: Server, queues: Readonly<Record<string, QueueOptions>>) {
    const { maxQueues } = DEFAULT_BROKER_LIMITS;
    this.#queues = new Map(
      Object.entries(queues).map(([path, options]) => [
        path,
        new Queue(endpoints, path, options, (other) => this.#queues.get(other)),
      ]),
    );
    for (const options of Object.values(queues)) checkDeadLetters(options, queues);
    if (this.#queues.size > maxQueues) {
      throw new WeidaError(
        'invalid-argument',
        `a broker can have at most ${maxQueues} queues. Use topics to divide a queue`,
      );
    }
    for (const path of this.#queues.keys()) endpoints.checkFree(path);
    for (const [path, queue] of this.#queues) endpoints.add(path, queue);
  }

  /** Returns the state of the queue at a path, or `undefined` if there is none. */
  stats(path: string): QueueStats | undefined {
    return this.#queues.get(path)?.stats;
  }
}

/** The state of a queue. */
export interface QueueStats {
  /** Messages waiting for a consumer, or for `redeliveryDelayMs` to pass. */
  readonly waiting: number;
  /** Messages delivered to a consumer but not yet settled. */
  readonly unsettled: number;
  /** Used part of `queueBytes`. */
  readonly bytes: number;
}

/** A message in a queue. */
interface Entry {
  /** Its part of `budget`. */
  readonly bytes: number;
  /** Belongs to the queue that has accepted it, so a move to another queue needs no space. */
  readonly budget: ByteBudget;
  readonly header: DataFrame;
  readonly body: Uint8Array;
  /** The levels to request from a consumer. */
  readonly levels: readonly Uint[];
  /** Reports to the producer, if it has asked. */
  readonly reporter: Reporter | undefined;
  attempts: number;
}

/**
 * Maximum number of a producer's levels that we request from a consumer. A report has at most 16,
 * and Processed is one of them.
 */
const MAX_RELAYED_LEVELS = 15;

const NO_SPACE = 'the queue has no space for this message. Try later, or raise queueBytes';

/**
 * A queue in memory. It gives each message to one consumer, and keeps it until that consumer
 * reports Processed (weida §6.6).
 */
class Queue implements Endpoint {
  readonly pattern = 'queue';
  readonly #endpoints: Endpoints;
  readonly #path: string;
  readonly #budget: ByteBudget;
  /** Messages that are still arriving have a second budget of the same size. */
  readonly #arriving: ByteBudget;
  readonly #redeliveryDelayMs: number;
  readonly #maxAttempts: number;
  readonly #findDeadLetters: () => Queue | undefined;
  readonly #waiting = new Set<Entry>();
  /** Cancels the timer of each message that waits for its redelivery. */
  readonly #delayed = new Set<() => void>();
  #unsettled = 0;
  #nextConsumer = 0;

  constructor(
    endpoints: Endpoints,
    path: string,
    options: QueueOptions,
    findQueue: (path: string) => Queue | undefined,
  ) {
    const { queueBytes = DEFAULT_BROKER_LIMITS.queueBytes, deadLetters } = options;
    const { redeliveryDelayMs = DEFAULT_REDELIVERY_DELAY_MS, maxAttempts = Infinity } = options;
    this.#endpoints = endpoints;
    this.#path = path;
    this.#budget = new ByteBudget(checkLimit('queueBytes', queueBytes));
    this.#arriving = new ByteBudget(queueBytes);
    this.#redeliveryDelayMs = checkInteger('redeliveryDelayMs', redeliveryDelayMs, 0, MAX_TIMER_MS);
    this.#maxAttempts = checkLimit('maxAttempts', maxAttempts);
    this.#findDeadLetters = () => (deadLetters === undefined ? undefined : findQueue(deadLetters));
  }

  get stats(): QueueStats {
    return {
      waiting: this.#waiting.size + this.#delayed.size,
      unsettled: this.#unsettled,
      bytes: this.#budget.usedBytes,
    };
  }

  onTransfer(transfer: Transfer): void {
    this.#accept(transfer).catch((error: unknown) => respondWithError(transfer, error));
  }

  onChange(client: Client): void {
    const subscriptions = client.subscriptions.at(this.#path);
    for (const entry of this.#waiting) {
      if (!client.session.link.canOpen || !subscriptions.some(({ credit }) => credit.available)) {
        return;
      }
      this.#deliver(entry, client);
    }
  }

  onClose(): void {
    for (const cancelTimer of this.#delayed) cancelTimer();
  }

  async #accept(transfer: Transfer): Promise<void> {
    const upload = new Message(transfer);
    const body = await this.#read(upload);
    const { topic, contentType, report } = transfer.header;
    const reporter =
      report !== undefined && transfer.session.reports.canSend ? new Reporter(transfer) : undefined;
    // A consumer's claim to have stored a message says nothing about this queue, so pass on only
    // the levels that applications define.
    const levels = reporter === undefined ? [] : (report ?? []);
    const relayed = levels.filter((level) => level >= APPLICATION_LEVEL_FLOOR);
    const entry: Entry = {
      header: toOutgoing(this.#path, body, { topic, contentType, ...upload.trace }).header,
      body,
      budget: this.#budget,
      bytes:
        MESSAGE_OVERHEAD_BYTES +
        body.length +
        Buffer.byteLength(`${topic ?? ''}${contentType ?? ''}`),
      levels: [LEVEL.processed, ...relayed.slice(0, MAX_RELAYED_LEVELS)],
      reporter,
      attempts: 0,
    };
    if (!this.#budget.tryTake(entry.bytes)) throw new WeidaError('rejected', NO_SPACE);

    // Accepted means that the whole message is in the queue, so it must not be sent earlier.
    respond(transfer, { kind: 'DATA', achieved: LEVEL.accepted });
    reporter?.record({ level: LEVEL.accepted, offset: body.length });
    // If the producer wants no level that a consumer reports, its report is complete.
    if (report?.some((level) => level >= LEVEL.processed) === false) void reporter?.end();
    this.#enqueue(entry);
  }

  /** Returns the payload in memory of its own, so that it keeps no larger buffer alive. */
  async #read(upload: Message): Promise<Uint8Array> {
    let counted = 0;
    const count = (length: number): void => {
      if (!this.#arriving.tryTake(length - counted)) throw new WeidaError('rejected', NO_SPACE);
      counted = length;
    };
    const body = await upload.collect(count).finally(() => this.#arriving.release(counted));
    return new Uint8Array(body);
  }

  /** Adds a message to the waiting ones, and offers it to the consumers in turn. */
  #enqueue(entry: Entry): void {
    this.#waiting.add(entry);
    const clients = [...this.#endpoints.subscribersOf(this.#path)];
    for (let left = clients.length; left > 0 && this.#waiting.has(entry); left--) {
      const client = clients[this.#nextConsumer % clients.length];
      this.#nextConsumer++;
      if (client !== undefined) this.#deliver(entry, client);
    }
  }

  /** Sends a message if the client has a matching subscription with credit, and a free stream. */
  #deliver(entry: Entry, client: Client): void {
    const { session } = client;
    const matching = client.subscriptions.match(this.#path, entry.header.topic ?? '');
    const credit = matching.find((each) => each.credit.available)?.credit;
    if (credit === undefined) return;
    const stream = session.link.tryOpen?.(entry.body.length);
    if (stream === undefined) return;

    credit.deliver();
    this.#waiting.delete(entry);
    this.#unsettled++;
    entry.attempts++;

    let isProcessed = false;
    const reportFields = session.reports.request({
      levels: entry.levels,
      onRecord: (record) => {
        entry.reporter?.record(record);
        isProcessed = record.level === LEVEL.processed && record.offset >= entry.body.length;
        if (isProcessed) session.reports.end(reportFields.reportId);
      },
      onEnd: () => {
        credit.settle();
        this.#unsettled--;
        // If the consumer has not read the payload, the open stream would keep it in memory, even
        // after its bytes are released from the budget.
        stream.cancel();
        this.#settle(entry, client, isProcessed);
      },
    });

    // A consumer reads a large message only after it has processed the earlier ones, which can take
    // any time.
    stream.idleTimeoutMs = Infinity;
    const header = { ...entry.header, ...reportFields, deliveryAttempt: entry.attempts };
    // `async` turns an error of the encoder into a rejection. The header was valid when the queue
    // accepted it, so `invalid-argument` means too large for this consumer.
    const send = async (): Promise<void> =>
      writeTransfer(stream, session.encodeNumbered(header), entry.body);
    send().catch((cause: unknown) => {
      const error = toWeidaError(cause);
      if (error.code === 'invalid-argument') {
        session.link.close(
          new WeidaError(
            'limit-exceeded',
            'closed a consumer that cannot take the header of a message. Raise its maxHeaderBytes',
          ),
        );
      } else if (error.code !== 'rejected') {
        // A consumer that only discards the payload can still settle the message.
        session.reports.end(reportFields.reportId);
      }
    });
  }

  /** Removes a message that a consumer has processed, and otherwise delivers it again. */
  #settle(entry: Entry, client: Client, isProcessed: boolean): void {
    const deadLetters = entry.attempts >= this.#maxAttempts ? this.#findDeadLetters() : undefined;
    if (isProcessed) {
      entry.budget.release(entry.bytes);
      void entry.reporter?.end();
    } else if (deadLetters !== undefined) {
      void entry.reporter?.end();
      const header = { ...entry.header, endpoint: deadLetters.#path };
      deadLetters.#enqueue({ ...entry, header, reporter: undefined });
    } else if (this.#redeliveryDelayMs > 0) {
      this.#delay(entry);
    } else {
      // The message is now the last in `#waiting`, so one that always fails does not block the
      // queue.
      this.#waiting.add(entry);
    }
    this.onChange(client);
    // If this consumer has not taken it again, offer it to the others.
    if (this.#waiting.has(entry)) this.#enqueue(entry);
  }

  #delay(entry: Entry): void {
    const cancelTimer = after(backgroundTimers, this.#redeliveryDelayMs, () => {
      this.#delayed.delete(cancelTimer);
      this.#enqueue(entry);
    });
    this.#delayed.add(cancelTimer);
  }
}

/**
 * A queue never discards a message that it has confirmed (weida §10), so a limit needs a target.
 */
function checkDeadLetters(
  { maxAttempts, deadLetters }: QueueOptions,
  queues: Readonly<Record<string, QueueOptions>>,
): void {
  if (maxAttempts === undefined && deadLetters === undefined) return;
  const target = new Map(Object.entries(queues)).get(deadLetters ?? '');
  if (maxAttempts === undefined || target === undefined || target.maxAttempts !== undefined) {
    throw new WeidaError(
      'invalid-argument',
      'maxAttempts and deadLetters belong together. Set deadLetters to the path of a queue of this broker that has no maxAttempts',
    );
  }
}
