import { WeidaError } from '../errors.js';
import type { Cancellation } from '../waiting.js';
import type { Stream } from './stream.js';

/** Bounds memory if a peer keeps requesting reports without granting streams for them. */
const MAX_WAITERS = 16_384;

interface Waiter {
  readonly resolve: (stream: Stream) => void;
  readonly reject: (error: WeidaError) => void;
  readonly tryOpen: () => Stream | undefined;
}

/** A FIFO queue of callers waiting for the peer to allow another stream. */
export class OpenQueue {
  readonly #waiters = new Set<Waiter>();
  #error: WeidaError | undefined;

  /** Resolves to the first stream that `tryOpen` returns. */
  async open(tryOpen: () => Stream | undefined, cancellation?: Cancellation): Promise<Stream> {
    if (this.#error !== undefined) throw this.#error;
    if (this.#waiters.size >= MAX_WAITERS) throw new WeidaError('limit-exceeded');
    const stream = this.#waiters.size === 0 ? tryOpen() : undefined;
    if (stream !== undefined) return stream;

    return new Promise((resolve, reject) => {
      const waiter = { resolve, reject, tryOpen };
      this.#waiters.add(waiter);
      cancellation?.onCancel((error) => {
        this.#waiters.delete(waiter);
        reject(error);
      });
    });
  }

  /** Call this when a stream may be free. */
  retry(): void {
    for (const waiter of this.#waiters) {
      const stream = waiter.tryOpen();
      if (stream === undefined) return;
      this.#waiters.delete(waiter);
      waiter.resolve(stream);
    }
  }

  /** Rejects the waiting callers, and all later ones. */
  fail(error: WeidaError): void {
    this.#error = error;
    for (const { reject } of this.#waiters) reject(error);
    this.#waiters.clear();
  }
}
