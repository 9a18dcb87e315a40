// Marks such as C6 refer to spec/subscription-model.md.
import { after, backgroundTimers, Fifo, Wakeup } from '@aepkit/utils';
import { WebSocket } from 'ws';

import type { TextDuplex } from './duplex.js';
import type { Incoming } from './peer.js';

/** Number of unsent bytes at which a socket counts as full. */
const FULL_BYTES = 1_048_576;
/** Time for the last bytes of a socket that closes, in milliseconds. A full one never ends. */
const CLOSE_GRACE_MS = 2000;
/** A peer is dead if it has answered none of this many pings in a row. */
const MAX_MISSED_PINGS = 3;

/** A WebSocket as a transport, with one message per text frame (C6). */
export class SocketDuplex implements TextDuplex {
  readonly incoming: AsyncIterable<Incoming> = this.#read();
  readonly #socket: WebSocket;
  readonly #received = new Fifo<string>();
  readonly #changed = new Wakeup();
  #isClosing = false;
  #missedPings = 0;

  /** The socket must not answer pings itself: `autoPong: false`. */
  constructor(socket: WebSocket, idleTimeoutMs: number) {
    this.#socket = socket;
    const pings =
      idleTimeoutMs === Infinity
        ? undefined
        : setInterval(() => this.#ping(), idleTimeoutMs / MAX_MISSED_PINGS).unref();
    socket.on('message', (data, isBinary) => this.#receive(data as Buffer, isBinary));
    socket.on('ping', (data) => {
      // Pongs for a peer that does not read must not pile up.
      if (!this.#isFull()) socket.pong(data);
    });
    socket.on('pong', () => {
      this.#missedPings = 0;
    });
    // After an error, ws sends a close frame with the reason.
    socket.on('error', () => this.close());
    socket.on('close', () => {
      clearInterval(pings);
      this.#changed.wake();
    });
  }

  send(text: string): boolean {
    if (this.#socket.readyState !== WebSocket.OPEN) return true;
    this.#socket.send(text, () => this.#changed.wake());
    return !this.#isFull();
  }

  async drained(): Promise<void> {
    while (this.#isOpen() && this.#socket.bufferedAmount > FULL_BYTES / 2) {
      await this.#changed.wait();
    }
  }

  close(): void {
    this.#close();
  }

  #close(code?: number, reason?: string): void {
    if (this.#isClosing) return;
    this.#isClosing = true;
    // A paused socket would not receive the answer to its close frame.
    if (this.#socket.isPaused) this.#socket.resume();
    this.#socket.close(code, reason);
    const cancelTimer = after(backgroundTimers, CLOSE_GRACE_MS, () => this.#socket.terminate());
    this.#socket.once('close', cancelTimer);
    this.#changed.wake();
  }

  #receive(data: Buffer, isBinary: boolean): void {
    if (this.#isClosing) return;
    if (isBinary) {
      this.#close(1003, 'messages must be text');
      return;
    }
    this.#received.push(data.toString());
    // Read more only after these messages were handled.
    this.#socket.pause();
    this.#changed.wake();
  }

  async *#read(): AsyncGenerator<Incoming> {
    while (this.#received.length > 0 || this.#isOpen()) {
      const text = this.#received.shift();
      if (text === undefined) {
        this.#socket.resume();
        await this.#changed.wait();
      } else {
        yield text;
      }
    }
  }

  #ping(): void {
    // If we have stopped reading for our own reasons, the silence of the peer proves nothing.
    if (this.#socket.isPaused && !this.#isFull()) return;
    this.#missedPings += 1;
    if (this.#missedPings > MAX_MISSED_PINGS) this.#socket.terminate();
    else if (this.#socket.readyState === WebSocket.OPEN) this.#socket.ping();
  }

  #isOpen(): boolean {
    return this.#socket.readyState <= WebSocket.OPEN;
  }

  #isFull(): boolean {
    return this.#socket.bufferedAmount >= FULL_BYTES;
  }
}
