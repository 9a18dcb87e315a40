// All streams of a QUIC connection share one receive window, and a receiver often reads messages in
// turn. If later messages filled that window, the one that it reads could never end. The receiver
// cannot prevent this with the default limits of weida §10, so the sender does. Messages that start
// after an unfinished one may take only half of the window.
import { after, backgroundTimers } from '@aepkit/utils';

import { MESSAGE_OVERHEAD_BYTES } from '../byte-budget.js';
import type { Settings } from '../options.js';

/**
 * A message counts as a live stream if QUIC has taken all its writes immediately for this long, in
 * milliseconds. It may never end, so the messages that have passed it stop counting.
 */
const LIVE_AFTER_MS = 1000;

/** A one-way message in the line. Its stream keeps it up to date. */
export interface Place {
  /** Records bytes that QUIC has taken, and whether it has left some. */
  onWrite(bytes: number, isBlocked: boolean): void;
  /** Records that the message needs no more of the window. */
  onWritten(): void;
}

interface Entry {
  /** The most that can be unread at the receiver. */
  bytes: number;
  isWritten: boolean;
  /** When it last waited for the window, by `performance.now`. `Infinity` while it waits. */
  blockedAt: number;
}

/** The one-way messages of a connection, from the oldest unfinished one on. */
export class SendQueue {
  readonly #entries = new Set<Entry>();
  readonly #streamWindowBytes: number;
  readonly #maxBytes: number;
  readonly #onRoom: () => void;
  #bytes = 0;
  #hasTimer = false;

  /**
   * @param settings QUIC does not tell the windows of the other side, so ours stand in for them
   * @param onRoom called when `hasRoom` may return true again
   */
  constructor(settings: Settings, onRoom: () => void) {
    this.#streamWindowBytes = settings.streamReceiveWindowBytes;
    this.#maxBytes = settings.connectionReceiveWindowBytes / 2;
    this.#onRoom = onRoom;
  }

  /** Returns whether another message may start. */
  hasRoom(): boolean {
    if (this.#bytes >= this.#maxBytes) this.#passLiveStream();
    return this.#bytes < this.#maxBytes;
  }

  /** Adds a message. The size of a streamed one is `Infinity`. */
  add(payloadBytes: number): Place {
    const bytes = Math.min(payloadBytes + MESSAGE_OVERHEAD_BYTES, this.#streamWindowBytes);
    const entry = { bytes, isWritten: false, blockedAt: performance.now() };
    this.#entries.add(entry);
    this.#bytes += bytes;
    let writtenBytes = 0;
    return {
      onWrite: (taken, isBlocked) => {
        writtenBytes += taken;
        if (isBlocked) entry.blockedAt = Infinity;
        else if (entry.blockedAt === Infinity) entry.blockedAt = performance.now();
        // Two windows can leave only if the application of the receiver is reading this message.
        if (writtenBytes > 2 * this.#streamWindowBytes) this.#discount(entry);
      },
      onWritten: () => {
        entry.isWritten = true;
        for (const first of this.#entries) {
          if (!first.isWritten) break;
          this.#remove(first);
        }
      },
    };
  }

  #passLiveStream(): void {
    const [first] = this.#entries;
    if (first !== undefined && performance.now() - first.blockedAt >= LIVE_AFTER_MS) {
      for (const entry of this.#entries) if (entry.isWritten) this.#remove(entry);
    }
    if (this.#hasTimer) return;
    this.#hasTimer = true;
    after(backgroundTimers, LIVE_AFTER_MS, () => {
      this.#hasTimer = false;
      this.#onRoom();
    });
  }

  #remove(entry: Entry): void {
    this.#entries.delete(entry);
    this.#discount(entry);
  }

  #discount(entry: Entry): void {
    const wasFull = this.#bytes >= this.#maxBytes;
    this.#bytes -= entry.bytes;
    entry.bytes = 0;
    if (wasFull && this.#bytes < this.#maxBytes) this.#onRoom();
  }
}
