import { APPLICATION_LEVEL_FLOOR, type DataFrame, DEFAULT_BROKER_LIMITS, LEVEL, QueueBudget, type QueuedMessage, type Uint } from '@aepkit/weida-codec';

import { type Client, type Endpoint, type Endpoints } from '../endpoints.js';
import { toWeidaError, WeidaError } from '../errors.js';
import { Message } from '../message.js';
import { toOutgoing, writeTransfer } from '../payload.js';
import { answerError } from '../replier.js';
import { answer, type Transfer } from '../session.js';
import { Reporter } from './reporter.js';

/** The state of a queue. */
export interface QueueStats {
  /** Messages that wait for a consumer. */
  readonly waiting: number;
  /** Messages that a consumer has but has not settled. */
  readonly unsettled: number;
  /** Used part of `queueBytes`. */
  readonly bytes: number;
}

interface Entry extends QueuedMessage {
  readonly header: DataFrame;
  readonly body: Uint8Array;
  /** The levels to request from a consumer. */
  readonly levels: readonly Uint[];
  /** Reports to the producer, if it has asked. */
  readonly reporter: Reporter | undefined;
  attempts: number;
}

/** A report has at most 16 levels, and Processed is one of them. */
const MAX_RELAYED_LEVELS = 15;

class Upload extends Message {
  /** Returns the payload in memory of its own, so that it keeps no larger buffer alive. */
  async read(checkLength: (length: number) => void): Promise<Uint8Array> {
    return new Uint8Array(await this.collect(checkLength));
  }
}

/** A queue in memory. It gives each message to one consumer, and keeps it until that consumer reports Processed (weida §6.6). */
export class Queue implements Endpoint {
  readonly pattern = 'queue';
  readonly #endpoints: Endpoints;
  readonly #path: string;
  readonly #queueBytes: number;
  readonly #budget: QueueBudget;
  readonly #waiting = new Set<Entry>();
  /** Bytes of messages that are still arriving. They have a budget of the same size. */
  #arrivingBytes = 0;
  #nextConsumer = 0;

  constructor(endpoints: Endpoints, path: string, queueBytes: number = DEFAULT_BROKER_LIMITS.queueBytes) {
    this.#endpoints = endpoints;
    this.#path = path;
    this.#queueBytes = queueBytes;
    this.#budget = new QueueBudget({ queueBytes });
  }

  get stats(): QueueStats {
    return { waiting: this.#waiting.size, unsettled: this.#budget.messages - this.#waiting.size, bytes: this.#budget.bytes };
  }

  onTransfer(transfer: Transfer): void {
    this.#accept(transfer).catch((error: unknown) => answerError(transfer, error));
  }

  onChange(client: Client): void {
    const subscriptions = client.subscriptions.at(this.#path);
    for (const entry of this.#waiting) {
      if (!client.session.link.canOpen || !subscriptions.some(({ credit }) => credit.available)) return;
      this.#deliver(entry, client);
    }
  }

  async #accept(transfer: Transfer): Promise<void> {
    const upload = new Upload(transfer);
    const body = await this.#read(upload);
    const { topic, contentType, report } = transfer.header;
    const reporter = report !== undefined && transfer.session.link.canServerReport ? new Reporter(transfer) : undefined;
    // A consumer's claim to have stored a message says nothing about this queue, so only stages of applications are passed on.
    const relayed = reporter && report?.filter((level) => level >= APPLICATION_LEVEL_FLOOR).slice(0, MAX_RELAYED_LEVELS);
    const entry: Entry = {
      header: toOutgoing(this.#path, body, { topic, contentType, ...upload.trace }).header,
      body,
      payloadBytes: body.length,
      labelBytes: Buffer.byteLength(`${topic ?? ''}${contentType ?? ''}`),
      levels: [LEVEL.processed, ...(relayed ?? [])],
      reporter,
      attempts: 0,
    };
    if (!this.#budget.admit(entry)) throw this.#noSpace();
    // Accepted means that the whole message is in the queue, so it must not be sent earlier.
    answer(transfer, { kind: 'DATA', achieved: LEVEL.accepted });
    reporter?.record({ level: LEVEL.accepted, offset: body.length });
    if (report?.some((level) => level >= LEVEL.processed) === false) void reporter?.end();
    this.#enqueue(entry);
  }

  async #read(upload: Upload): Promise<Uint8Array> {
    let counted = 0;
    try {
      return await upload.read((length) => {
        this.#arrivingBytes += length - counted;
        counted = length;
        if (this.#arrivingBytes > this.#queueBytes) throw this.#noSpace();
      });
    } finally {
      this.#arrivingBytes -= counted;
    }
  }

  #noSpace(): WeidaError {
    return new WeidaError('rejected', 'the queue has no space for this message. Try later, or raise queueBytes');
  }

  /** Adds a message to the waiting ones, and offers it to the consumers in turn. */
  #enqueue(entry: Entry): void {
    this.#waiting.add(entry);
    const clients = [...this.#endpoints.subscribersOf(this.#path)];
    for (let left = clients.length; left > 0 && this.#waiting.has(entry); left--) {
      const client = clients[this.#nextConsumer++ % clients.length];
      if (client !== undefined) this.#deliver(entry, client);
    }
  }

  /** Sends a message if the client has a matching subscription with credit, and a free stream. */
  #deliver(entry: Entry, client: Client): void {
    const { session } = client;
    const credit = client.subscriptions.match(this.#path, entry.header.topic ?? '').find((each) => each.credit.available)?.credit;
    const stream = credit && session.link.tryOpen?.();
    if (credit === undefined || stream === undefined) return;
    credit.deliver();
    this.#waiting.delete(entry);
    entry.attempts++;
    let isProcessed = false;
    const order = session.orderReport(entry.levels, {
      onRecord: (record) => {
        entry.reporter?.record(record);
        isProcessed = record.level === LEVEL.processed && record.offset >= entry.body.length;
        if (isProcessed) session.endReport(order.reportId);
      },
      onEnd: () => {
        credit.settle();
        // A settled message no longer counts, so a consumer must not keep it in memory by not reading.
        stream.cancel();
        if (isProcessed) {
          this.#budget.settle(entry);
          void entry.reporter?.end();
        } else this.#waiting.add(entry);
        // Older messages are sent first, so that one message that always fails does not block the queue.
        this.onChange(client);
        if (this.#waiting.has(entry)) this.#enqueue(entry);
      },
    });
    const send = async (): Promise<void> => {
      // No timeout: a consumer reads a large message only after it has processed the earlier ones.
      await writeTransfer(stream, session.encodeNumbered({ ...entry.header, ...order, deliveryAttempt: entry.attempts }), entry.body, Infinity);
    };
    send().catch((cause: unknown) => {
      const error = toWeidaError(cause);
      if (error.code === 'invalid-argument') session.link.close(new WeidaError('limit-exceeded', 'closed a consumer that cannot take the header of a message. Raise its maxHeaderBytes'));
      // A consumer that only discards the payload can still settle the message.
      else if (error.code !== 'rejected') session.endReport(order.reportId);
    });
  }
}
