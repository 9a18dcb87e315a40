// Commands are stored, so without a limit, one user of an app could push everyone else's Events
// out of the log, or fill the inbox of an agent that they share.
import { isUser, type Principal } from '@aepkit/access/internal/principal';
import type { WireEvent } from '@aepkit/envelope';
import { BoundedMap, utf8Length } from '@aepkit/utils';

import { HubError } from './errors.js';

const MINUTE_MS = 60_000;
/** Even the smallest command makes its agent send an ack, and remember it. */
const OVERHEAD_BYTES = 512;
const MAX_USERS = 10_000;

interface Bucket {
  bytes: number;
  updatedAt: number;
}

/** A token bucket for each user, which holds a minute's worth of bytes. */
export class CommandAllowance {
  readonly #bytesPerMinute: number;
  readonly #buckets = new BoundedMap<Bucket>(MAX_USERS);

  constructor(bytesPerMinute: number) {
    this.#bytesPerMinute = bytesPerMinute;
  }

  /**
   * Charges a command to its sender, and returns a function that refunds it.
   *
   * @throws HubError `limit-exceeded` if the sender has too little left
   */
  take(sender: Principal, { json, received = json }: WireEvent): () => void {
    const limit = this.#bytesPerMinute;
    if (!isUser(sender) || limit === Infinity) return () => undefined;
    // Padding isn't part of `json`, but it's held and forwarded all the same.
    const cost = utf8Length(received) + OVERHEAD_BYTES;
    const bucket = this.#refill(sender.name);
    if (cost > bucket.bytes) {
      const seconds = Math.ceil((60 * (cost - bucket.bytes)) / limit);
      const remedy = cost > limit ? 'Send a smaller one' : `Try again in ${seconds} s`;
      const detail = `a user can send ${limit} bytes of commands a minute. ${remedy}`;
      throw new HubError('limit-exceeded', detail, { index: 0 });
    }
    bucket.bytes -= cost;
    return () => {
      bucket.bytes += cost;
    };
  }

  #refill(name: string): Bucket {
    const limit = this.#bytesPerMinute;
    const now = performance.now();
    const bucket = this.#buckets.get(name) ?? { bytes: limit, updatedAt: now };
    bucket.bytes = Math.min(limit, bucket.bytes + (limit * (now - bucket.updatedAt)) / MINUTE_MS);
    bucket.updatedAt = now;
    this.#buckets.set(name, bucket);
    return bucket;
  }
}
