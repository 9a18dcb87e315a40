import { WeidaError } from '../errors.js';
import { LinkedList } from '../linked-list.js';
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
  readonly #waiters = new LinkedList<Waiter>();
  #error: WeidaError | undefined;

  get isEmpty(): boolean {
    return this.#waiters.size === 0;
  }

  /** Resolves to the first stream that `tryOpen` returns. */
  async open(tryOpen: () => Stream | undefined, cancellation?: Cancellation): Promise<Stream> {
    if (this.#error !== undefined) throw this.#error;
    if (this.#waiters.size >= MAX_WAITERS) throw new WeidaError('limit-exceeded');
    const stream = this.isEmpty ? tryOpen() : undefined;
    if (stream !== undefined) return stream;

    return new Promise((resolve, reject) => {
      const node = this.#waiters.push({ resolve, reject, tryOpen });
      cancellation?.onCancel((error) => {
        this.#waiters.delete(node);
        reject(error);
      });
    });
  }

  /** Call this when a stream may be free. */
  retry(): void {
    for (let node = this.#waiters.first; node !== undefined; node = this.#waiters.first) {
      const stream = node.item.tryOpen();
      if (stream === undefined) return;
      this.#waiters.delete(node);
      node.item.resolve(stream);
    }
  }

  /** Rejects the waiting callers, and all later ones. */
  fail(error: WeidaError): void {
    this.#error = error;
    while (!this.isEmpty) this.#waiters.shift()?.reject(error);
  }
}
