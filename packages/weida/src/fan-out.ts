// Streams one payload to several subscribers, at the pace of the slowest. weida §9.5 would rather
// drop whoever falls behind, but a file can be read faster than anyone receives it (NOTE-30).
import { setImmediate } from 'node:timers/promises';

import { after, serial, systemTimers } from '@aepkit/utils';

import type { Client } from './endpoints.js';
import { toWeidaError, WeidaError } from './errors.js';
import { type OutgoingMessage, splitIntoPieces } from './payload.js';
import type { Next, Stream } from './transport/stream.js';
import { Cancellation, Condition } from './waiting.js';

/** The minimum charge per piece, so that tiny pieces can't exhaust memory. */
const MIN_PIECE_BYTES = 256;

/** A subscriber, and the encoded header of its copy. */
export interface Recipient {
  readonly client: Client;
  readonly head: Uint8Array;
}

interface WaitLimits {
  /** How long each recipient may keep the others waiting, in total. */
  readonly maxWaitMs: number;
  readonly idleTimeoutMs: number;
}

/**
 * Sends `body` to every recipient, and resolves to the clients that were dropped. It stops reading
 * once nobody is left.
 */
export async function fanOut(
  recipients: readonly Recipient[],
  body: OutgoingMessage['body'],
  { maxWaitMs, idleTimeoutMs }: WaitLimits,
): Promise<Client[]> {
  const changed = new Condition();
  const copies = recipients.map((recipient) => new StreamedCopy(recipient, changed, maxWaitMs));

  async function untilAll(isReady: (copy: StreamedCopy) => boolean, timeoutMs: number) {
    // Waiting costs nobody anything while all of them are busy, and each write has its own timeout.
    await changed.until(() => copies.every(isReady) || copies.some((copy) => copy.isIdle));
    const lagging = copies.filter((copy) => !isReady(copy));
    await Promise.all(lagging.map((copy) => copy.catchUp(isReady, timeoutMs)));
  }

  try {
    for await (const piece of splitIntoPieces(body)) {
      if (copies.every((copy) => copy.isDropped)) break;
      // Copy the piece, because the source may reuse its buffer.
      const bytes = Buffer.from(piece);
      for (const copy of copies) copy.write(bytes, 'more');
      // Yield to I/O, in case the source never does.
      await setImmediate();
      // After a whole `idleTimeoutMs` of silence, the other subscribers would give up on us.
      await untilAll((copy) => copy.hasRoom, idleTimeoutMs / 2);
    }
  } catch (error) {
    for (const copy of copies) copy.drop();
    throw toWeidaError(error);
  }
  for (const copy of copies) copy.write(new Uint8Array(), 'fin');
  await untilAll((copy) => copy.isIdle || copy.isDropped, Infinity);
  return copies.filter((copy) => copy.isDropped).map((copy) => copy.client);
}

/** One subscriber's stream, with the pieces that are queued for it. */
class StreamedCopy {
  readonly client: Client;
  isDropped = false;
  readonly #changed: Condition;
  readonly #cancellation = new Cancellation();
  readonly #stream: Promise<Stream>;
  readonly #inOrder = serial();
  #queuedWrites = 0;
  /** How much longer it may keep the others waiting. */
  #allowanceMs: number;

  constructor({ client, head }: Recipient, changed: Condition, maxWaitMs: number) {
    this.client = client;
    this.#changed = changed;
    this.#allowanceMs = maxWaitMs;
    this.#stream = this.#open();
    this.write(head, 'more');
  }

  /** Whether everything so far has been sent. */
  get isIdle(): boolean {
    return !this.isDropped && this.#queuedWrites === 0;
  }

  /**
   * Half of the buffer stays free for `publish`. An idle copy always has room, or another stream
   * that the subscriber means to read later could block this one.
   */
  get hasRoom(): boolean {
    const { buffer, session } = this.client;
    const maxBytes = session.link.settings.subscriberBufferBytes / 2;
    return this.isDropped || this.isIdle || buffer.usedBytes < maxBytes;
  }

  /** Queues a write, and charges it to the subscriber's buffer until it completes. */
  write(bytes: Uint8Array, next: Next): void {
    if (this.isDropped) return;
    const size = Math.max(bytes.length, MIN_PIECE_BYTES);
    this.client.buffer.reserve(size);
    this.#queuedWrites++;
    void this.#inOrder(async () => {
      try {
        await (await this.#stream).write([bytes], next);
      } catch {
        this.drop();
      }
      this.client.buffer.release(size);
      this.#queuedWrites--;
      this.#changed.notify();
    });
  }

  /** Waits for this copy while others are idle, and drops it if that takes too long. */
  async catchUp(isReady: (copy: StreamedCopy) => boolean, timeoutMs: number): Promise<void> {
    const waitMs = Math.max(0, Math.min(this.#allowanceMs, timeoutMs));
    const startedAt = performance.now();
    if (!(await this.#changed.until(() => isReady(this), waitMs))) this.drop();
    this.#allowanceMs -= performance.now() - startedAt;
  }

  /** Resets the stream with CANCELED (weida §11), which also fails the queued writes. */
  drop(): void {
    if (this.isDropped) return;
    this.isDropped = true;
    this.#cancellation.cancel(new WeidaError('canceled'));
  }

  async #open(): Promise<Stream> {
    const { link } = this.client.session;
    const stream = await link
      .open(this.#cancellation, { kind: 'uni', payloadBytes: Infinity })
      .finally(after(systemTimers, link.settings.idleTimeoutMs, () => this.drop()));
    this.#cancellation.onCancel(() => stream.cancel());
    return stream;
  }
}
