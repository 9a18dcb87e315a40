// Streams one payload to several subscribers, at the pace of the slowest. weida §9.5 would rather
// drop whoever falls behind, but a file can be read faster than anyone receives it (NOTE-30).
import { setImmediate } from 'node:timers/promises';

import { after, serial, systemTimers } from '@aepkit/utils';

import type { Client } from './endpoints.js';
import { toWeidaError, WeidaError } from './errors.js';
import { closeSource, type OutgoingMessage, splitIntoPieces } from './payload.js';
import type { Next, Stream } from './transport/stream.js';
import { Cancellation, Condition } from './waiting.js';

/** The minimum charge per piece, so that tiny pieces can't exhaust memory. */
const MIN_PIECE_BYTES = 256;
/** How much of a subscriber's buffer one streamed message may fill. */
const MESSAGE_SHARE = 1 / 2;
/** How much all of them may fill together. The rest stays free for `publish`. */
const TOTAL_SHARE = 3 / 4;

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

  const isAbandoned = (): boolean => copies.every((copy) => copy.isDropped);

  async function copyPieces(): Promise<void> {
    for await (const piece of splitIntoPieces(body)) {
      if (isAbandoned()) break;
      // Copy the piece, because the source may reuse its buffer.
      const bytes = Buffer.from(piece);
      for (const copy of copies) copy.write(bytes, 'more');
      // Yield to I/O, in case the source never does.
      await setImmediate();
      // Waiting costs nobody anything while all of them are busy, and a stall has its own timeout.
      await changed.until(
        () => copies.every((copy) => copy.hasRoom) || copies.some((copy) => copy.isIdle),
      );
      // After a whole `idleTimeoutMs` of silence, the other subscribers would give up on us.
      const lagging = copies.filter((copy) => copy.isLagging);
      await Promise.all(lagging.map((copy) => copy.catchUp(idleTimeoutMs / 2)));
    }
  }

  try {
    // The last subscriber can leave while we're waiting for the source.
    await Promise.race([copyPieces(), changed.until(isAbandoned)]);
  } catch (error) {
    for (const copy of copies) copy.drop();
    throw toWeidaError(error);
  }
  // Only a Node.js stream can be interrupted. `copyPieces` closes any other when it next yields.
  if (isAbandoned()) closeSource(body);
  for (const copy of copies) copy.write(new Uint8Array(), 'fin');
  await changed.until(() => copies.every((copy) => copy.isIdle || copy.isDropped));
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
  readonly #bufferBytes: number;
  #queuedBytes = 0;
  #isOpen = false;
  #cancelStallTimer: (() => void) | undefined;
  /** How much longer it may keep the others waiting. */
  #allowanceMs: number;

  constructor({ client, head }: Recipient, changed: Condition, maxWaitMs: number) {
    this.client = client;
    this.#changed = changed;
    this.#allowanceMs = maxWaitMs;
    this.#bufferBytes = client.session.link.settings.subscriberBufferBytes;
    this.#stream = this.#open();
    this.write(head, 'more');
  }

  /** Whether everything so far has been sent. */
  get isIdle(): boolean {
    return !this.isDropped && this.#queuedBytes === 0;
  }

  /**
   * An idle copy always has room, or another stream that the subscriber means to read later could
   * block this one.
   */
  get hasRoom(): boolean {
    const { usedBytes } = this.client.buffer;
    return this.isDropped || this.isIdle || usedBytes < this.#bufferBytes * MESSAGE_SHARE;
  }

  /**
   * Whether an idle copy has to wait for this one. While all subscribers are reading an earlier
   * message, one copy can be idle just because its transport buffers more. So the backlog of other
   * messages only counts once the buffer is nearly full.
   */
  get isLagging(): boolean {
    if (this.hasRoom) return false;
    return (
      !this.#isOpen ||
      this.#queuedBytes >= this.#bufferBytes * MESSAGE_SHARE ||
      this.client.buffer.usedBytes >= this.#bufferBytes * TOTAL_SHARE
    );
  }

  /** Queues a write, and charges it to the subscriber's buffer until it completes. */
  write(bytes: Uint8Array, next: Next): void {
    if (this.isDropped) return;
    const size = Math.max(bytes.length, MIN_PIECE_BYTES);
    this.client.buffer.reserve(size);
    this.#queuedBytes += size;
    void this.#inOrder(async () => {
      this.#dropIfStalled(performance.now());
      try {
        await (await this.#stream).write([bytes], next);
        this.client.progressAt = performance.now();
      } catch {
        this.drop();
      }
      this.#cancelStallTimer?.();
      this.client.buffer.release(size);
      this.#queuedBytes -= size;
      this.#changed.notify();
    });
  }

  /** Waits for this copy while others are idle, and drops it if that takes too long. */
  async catchUp(timeoutMs: number): Promise<void> {
    const waitMs = Math.max(0, Math.min(this.#allowanceMs, timeoutMs));
    const startedAt = performance.now();
    if (!(await this.#changed.until(() => !this.isLagging, waitMs))) this.drop();
    this.#allowanceMs -= performance.now() - startedAt;
  }

  /** Resets the stream with CANCELED (weida §11), which also fails the queued writes. */
  drop(): void {
    if (this.isDropped) return;
    this.isDropped = true;
    this.#cancellation.cancel(new WeidaError('canceled'));
    this.#changed.notify();
  }

  /** Progress on any message counts, because the subscriber may be reading one at a time. */
  #dropIfStalled(since: number): void {
    const { idleTimeoutMs } = this.client.session.link.settings;
    const waitMs = Math.max(0, Math.ceil(idleTimeoutMs - (performance.now() - since)));
    this.#cancelStallTimer = after(systemTimers, waitMs, () => {
      if (this.client.progressAt > since) this.#dropIfStalled(this.client.progressAt);
      else this.drop();
    });
  }

  async #open(): Promise<Stream> {
    const { link } = this.client.session;
    const stream = await link.open(this.#cancellation, { kind: 'uni', payloadBytes: Infinity });
    this.#isOpen = true;
    // `#dropIfStalled` replaces the stream's own timeout.
    stream.idleTimeoutMs = Infinity;
    this.#cancellation.onCancel(() => stream.cancel());
    void stream.failed().then(() => this.drop());
    return stream;
  }
}
