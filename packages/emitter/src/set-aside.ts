import { join } from 'node:path';

import { openSpool, type Spool, type SpoolOptions } from '@aepkit/spool';
import { hasLines } from '@aepkit/spool/internal';

/**
 * Holds the spooled Events of sessions that belong to another sender, until the next start. It's a
 * second spool inside the first, with the same limits, and is only created when it's needed.
 */
export class SetAside {
  /** Number of Events in it. */
  count = 0;
  /** Whether an earlier process has left Events here that we've yet to offer to the endpoint. */
  needsRetry: boolean;
  readonly #options: SpoolOptions;
  #spool: Spool | undefined;

  constructor(options: SpoolOptions) {
    this.#options = { ...options, path: join(options.path, 'taken') };
    this.needsRetry = hasLines(this.#options.path);
  }

  async load(): Promise<void> {
    if (this.needsRetry) this.count = (await (await this.#open()).stats()).lines;
  }

  /** Returns the number of lines that didn't fit. */
  async add(lines: readonly string[]): Promise<number> {
    const spool = await this.#open();
    const { stored, dropped } = await spool.append(lines.map((text) => ({ text })));
    this.count += stored;
    return dropped;
  }

  /** Offers all lines to `send`, which returns those to keep, unless another process is at it. */
  async retry(...[send, onLost]: Parameters<Spool['filter']>): Promise<void> {
    const spool = await this.#open();
    try {
      this.needsRetry = !(await spool.filter(send, onLost));
    } finally {
      this.count = (await spool.stats()).lines;
    }
  }

  async #open(): Promise<Spool> {
    this.#spool ??= await openSpool(this.#options);
    return this.#spool;
  }
}
