import { DEFAULT_BROKER_LIMITS } from '@aepkit/weida-codec';

import { WeidaError } from '../errors.js';
import { type Server } from '../server.js';
import { Queue, type QueueStats } from './queue.js';

/** Options of a queue. */
export interface QueueOptions {
  /** Maximum size in bytes: payloads, topics, content types and 1024 bytes per message. Default: 8 MiB. */
  readonly queueBytes?: number | undefined;
}

/** Queues in the memory of a server. They keep every accepted message until it is processed or the server closes. */
export class Broker {
  readonly #queues: ReadonlyMap<string, Queue>;

  /**
   * Creates a queue at each path. If it throws, it has created none.
   *
   * @throws {@link WeidaError} `invalid-argument` for more than 64 queues or a path in use; `RangeError` for an invalid size
   */
  constructor({ endpoints }: Server, queues: Readonly<Record<string, QueueOptions>>) {
    const { maxQueues } = DEFAULT_BROKER_LIMITS;
    this.#queues = new Map(Object.entries(queues).map(([path, { queueBytes }]) => [path, new Queue(endpoints, path, queueBytes)]));
    if (this.#queues.size > maxQueues) throw new WeidaError('invalid-argument', `a broker can have at most ${maxQueues} queues. Use topics to divide a queue`);
    for (const path of this.#queues.keys()) endpoints.checkFree(path);
    for (const [path, queue] of this.#queues) endpoints.add(path, queue);
  }

  /** Returns the state of the queue at a path, or `undefined` if there is none. */
  stats(path: string): QueueStats | undefined {
    return this.#queues.get(path)?.stats;
  }
}
