import type { Socket } from 'node:net';

import { PIECE_BYTES } from './stream.js';
import { tryWrite } from './system-calls.js';

/** Leaves room for the head and the framing, so that a small message is never split. */
const MAX_QUEUED_BYTES = PIECE_BYTES + 4096;

interface WriteOptions {
  /** Whether to copy what can't be written at once, so that the caller can reuse its buffers. */
  readonly copiesRest: boolean;
  /** Whether to half-close the socket after these bytes. */
  readonly halfCloses: boolean;
  /** Only called if `start` has returned false. */
  readonly onChange: (state: 'progressed' | 'flushed' | 'failed') => void;
}

/**
 * Writes buffers without copying them. It gives the kernel all that fits, because each system call
 * may wake the receiver. While the socket is full, it queues one piece at a time to see progress.
 */
export class SocketWrite {
  readonly #socket: Socket;
  readonly #options: WriteOptions;
  #unsent: Uint8Array[];
  #mustCopy: boolean;

  /** Takes ownership of the array. */
  constructor(socket: Socket, parts: Uint8Array[], options: WriteOptions) {
    this.#socket = socket;
    this.#unsent = parts;
    this.#options = options;
    this.#mustCopy = options.copiesRest;
  }

  /** Whether another write would land in the middle of this one. */
  get hasUnsent(): boolean {
    return this.#unsent.length > 0;
  }

  /**
   * Returns true if the kernel has accepted everything.
   *
   * Node.js only starts to read a new socket once it has seen it writable. If we filled it before
   * that, we'd never read an early reply, and the server might be waiting for us to.
   *
   * @param leavesRoom whether the socket stays writable, even if nobody reads it
   */
  start(leavesRoom: boolean): boolean {
    if (leavesRoom || !this.#socket.connecting) return this.#write();
    this.#copyIfNeeded();
    this.#socket.once('connect', () => this.#continue());
    return false;
  }

  #write(): boolean {
    const written = tryWrite(this.#socket, this.#unsent);
    if (written !== undefined) this.#take(written);
    const isFlushed = !this.hasUnsent;
    if (!isFlushed) this.#queuePiece();
    if (!this.hasUnsent && this.#options.halfCloses) this.#socket.end();
    return isFlushed;
  }

  #copyIfNeeded(): void {
    if (this.#mustCopy) this.#unsent = [Buffer.concat(this.#unsent)];
    this.#mustCopy = false;
  }

  #queuePiece(): void {
    this.#copyIfNeeded();
    const parts = this.#take(MAX_QUEUED_BYTES);
    const socket = this.#socket;
    const last = parts.pop() ?? new Uint8Array();
    socket.cork();
    for (const part of parts) socket.write(part);
    socket.write(last, (error) => (error ? this.#options.onChange('failed') : this.#continue()));
    socket.uncork();
  }

  #continue(): void {
    if (this.#socket.destroyed) return;
    const isFlushed = !this.hasUnsent || this.#write();
    this.#options.onChange(isFlushed ? 'flushed' : 'progressed');
  }

  /** Removes and returns the next `count` bytes. */
  #take(count: number): Uint8Array[] {
    const taken = [];
    let left = count;
    for (let part = this.#unsent.shift(); part !== undefined; part = this.#unsent.shift()) {
      if (part.length > left) {
        this.#unsent.unshift(part.subarray(left));
        if (left > 0) taken.push(part.subarray(0, left));
        break;
      }
      if (part.length > 0) taken.push(part);
      left -= part.length;
    }
    return taken;
  }
}
