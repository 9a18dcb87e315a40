// All streams on a QUIC connection share one receive window, and receivers often read messages one
// at a time. If later messages filled the window, the one being read would deadlock. With the
// default limits (weida §10) the receiver can't prevent that, so the sender limits the messages
// behind an unfinished one to half the window.
import { after, backgroundTimers } from '@aepkit/utils';

import { MESSAGE_OVERHEAD_BYTES } from '../byte-budget.js';
import { LinkedList, type ListNode } from '../linked-list.js';
import type { Settings } from '../options.js';

/**
 * A message that hasn't blocked on flow control for this long is treated as a live stream. It may
 * never end, so the messages that overtook it stop counting.
 */
const LIVE_AFTER_MS = 1000;

/** A one-way message's share of the window, which its stream keeps up to date. */
export interface Reservation {
  /** Records how many bytes QUIC accepted, and whether the write is now blocked. */
  onWrite(bytes: number, isBlocked: boolean): void;
  /** Records that the message needs no more of the window. */
  onWritten(): void;
}

interface Entry {
  /** An upper bound on the bytes unread at the receiver. */
  bytes: number;
  isWritten: boolean;
  /** When it was last blocked, by `performance.now`, or `Infinity` while it's blocked. */
  blockedAt: number;
}

/** Tracks a connection's one-way messages, starting at the oldest unfinished one. */
export class SendWindow {
  readonly #entries = new LinkedList<Entry>();
  readonly #streamWindowBytes: number;
  readonly #maxBytes: number;
  readonly #onRoom: () => void;
  #bytes = 0;
  #hasTimer = false;

  /**
   * @param settings our window sizes, which stand in for the peer's because QUIC doesn't expose
   * those
   * @param onRoom called when `hasRoom` may return true again
   */
  constructor(settings: Settings, onRoom: () => void) {
    this.#streamWindowBytes = settings.streamReceiveWindowBytes;
    this.#maxBytes = settings.connectionReceiveWindowBytes / 2;
    this.#onRoom = onRoom;
  }

  /** Returns whether another message may start. */
  hasRoom(): boolean {
    if (this.#bytes >= this.#maxBytes) this.#skipLiveStream();
    return this.#bytes < this.#maxBytes;
  }

  /** Adds a message. The size of a streamed one is `Infinity`. */
  add(payloadBytes: number): Reservation {
    const bytes = Math.min(payloadBytes + MESSAGE_OVERHEAD_BYTES, this.#streamWindowBytes);
    const entry = { bytes, isWritten: false, blockedAt: performance.now() };
    this.#entries.push(entry);
    this.#bytes += bytes;
    let writtenBytes = 0;
    return {
      onWrite: (acceptedBytes, isBlocked) => {
        writtenBytes += acceptedBytes;
        if (isBlocked) entry.blockedAt = Infinity;
        else if (entry.blockedAt === Infinity) entry.blockedAt = performance.now();
        // Sending two full windows proves that the receiving application is reading this message.
        if (writtenBytes > 2 * this.#streamWindowBytes) this.#releaseBytes(entry);
      },
      onWritten: () => {
        entry.isWritten = true;
        while (this.#entries.first?.item.isWritten === true) this.#remove(this.#entries.first);
      },
    };
  }

  #skipLiveStream(): void {
    const first = this.#entries.first?.item;
    if (first !== undefined && performance.now() - first.blockedAt >= LIVE_AFTER_MS) {
      for (const node of this.#entries.nodes()) if (node.item.isWritten) this.#remove(node);
    }
    if (this.#hasTimer) return;
    this.#hasTimer = true;
    after(backgroundTimers, LIVE_AFTER_MS, () => {
      this.#hasTimer = false;
      this.#onRoom();
    });
  }

  #remove(node: ListNode<Entry>): void {
    this.#entries.delete(node);
    this.#releaseBytes(node.item);
  }

  #releaseBytes(entry: Entry): void {
    const wasFull = this.#bytes >= this.#maxBytes;
    this.#bytes -= entry.bytes;
    entry.bytes = 0;
    if (wasFull && this.#bytes < this.#maxBytes) this.#onRoom();
  }
}
