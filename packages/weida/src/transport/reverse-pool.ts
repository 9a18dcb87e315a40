import type { Socket } from 'node:net';

import { backgroundTimers, delay } from '@aepkit/utils';

import { noop, WeidaError } from '../errors.js';
import { LinkedList } from '../linked-list.js';
import type { Settings } from '../options.js';
import { Condition, Semaphore } from '../waiting.js';
import type { Connection } from './local-handshake.js';
import { endOfBurst, nextReplacementTick } from './pacing.js';
import { ReservedSlots } from './reserved-slots.js';
import type { SocketStream } from './socket-stream.js';
import { writeNow } from './system-calls.js';

const PARK_RETRY_MS = 50;

/** What the pool needs from its link. */
interface PoolHost {
  /** The link's `maxLocalStreams` limit, which parked sockets count toward. */
  readonly slots: Semaphore;
  openSocket(): Promise<Connection>;
  preamble(): Uint8Array;
  createStream(connection: Connection): SocketStream;
  onStream(stream: SocketStream): void;
}

/**
 * Keeps `maxParkedReverse` idle ("parked") sockets open for the server to send messages on, and
 * replaces each one after use (weida §2.1).
 */
export class ReversePool {
  readonly #host: PoolHost;
  readonly #size: number;
  readonly #parkedSockets = new LinkedList<Socket>();
  /**
   * Caps reverse connections, parked or in use, so that unread messages can't take the slots we
   * need for CREDIT and CURSOR frames.
   */
  readonly #reverseSlots: Semaphore;
  readonly #linkSlots: ReservedSlots;
  readonly #changed = new Condition();
  #closeReason: WeidaError | undefined;

  constructor({ maxParkedReverse, maxLocalStreams }: Settings, host: PoolHost) {
    this.#host = host;
    this.#size = maxParkedReverse;
    this.#reverseSlots = new Semaphore(Math.max(maxParkedReverse, Math.floor(maxLocalStreams / 2)));
    this.#linkSlots = new ReservedSlots(host.slots, maxParkedReverse);
  }

  /** Resolves once the initial sockets are parked, or rejects if the pool closes first. */
  async start(): Promise<void> {
    if (this.#size === 0) {
      throw new WeidaError(
        'invalid-argument',
        'subscriptions and reports on a socket need parked connections. Set maxParkedReverse to 1 or more',
      );
    }
    const readyLoops = new Set<number>();
    for (let index = 0; index < this.#size; index++) {
      void this.#keepParked(() => {
        readyLoops.add(index);
        this.#changed.notify();
      });
    }
    await this.#changed.until(
      () => readyLoops.size === this.#size || this.#closeReason !== undefined,
    );
    if (this.#closeReason !== undefined) throw this.#closeReason;
  }

  /** Destroys the parked sockets. Those in use stay open until their streams close. */
  close(reason: WeidaError): void {
    this.#closeReason = reason;
    for (const socket of this.#parkedSockets) socket.destroy();
    this.#changed.notify();
  }

  /** Keeps one reverse connection parked until the pool closes. */
  async #keepParked(onParked: () => void): Promise<void> {
    const semaphores = [this.#reverseSlots, this.#linkSlots];
    const release = (): void => semaphores.forEach((semaphore) => semaphore.release());
    while (this.#closeReason === undefined) {
      for (const semaphore of semaphores) {
        await new Promise<void>((resolve) => semaphore.acquire(resolve));
      }
      // Retry on any error. If the server is gone, the control connection reports it and ends this
      // loop.
      const connection = await this.#host.openSocket().catch(noop);
      if (connection !== undefined) {
        onParked();
        // A used connection releases its slots when its stream closes.
        if ((await this.#park(connection, release)) === 'used') continue;
      }
      release();
      await delay(backgroundTimers, PARK_RETRY_MS);
    }
  }

  /** Offers a connection to the server. Resolves when it is time to replace it. */
  #park(connection: Connection, onStreamClose: () => void): Promise<'used' | 'unused'> {
    const { socket } = connection;
    if (this.#closeReason === undefined) writeNow(socket, this.#host.preamble());
    else socket.destroy();
    const node = this.#parkedSockets.push(socket);
    return new Promise((resolve) => {
      socket.on('end', () => {
        if (node.isLinked) socket.destroy();
      });
      socket.on('close', () => {
        if (this.#parkedSockets.delete(node)) resolve('unused');
      });
      connection.onBytes = (bytes) => {
        // Replacing a socket is slow. If all other sockets of this link are still parked, it can
        // wait, so that other subscriptions get their messages first.
        const hasReserve = this.#parkedSockets.size === this.#size && this.#parkedSockets.size > 1;
        this.#parkedSockets.delete(node);
        const stream = this.#host.createStream(connection);
        const timeToReplace = hasReserve ? endOfBurst() : nextReplacementTick();
        stream.closeAfter = timeToReplace.then(() => resolve('used'));
        stream.onClose(onStreamClose);
        stream.push(bytes);
        this.#host.onStream(stream);
      };
    });
  }
}
