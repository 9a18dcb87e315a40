import { readFile, statfs } from 'node:fs/promises';
import { totalmem } from 'node:os';

import { MAX_TOKENS, type Principal } from '@aepkit/access';
import { HubError, type Ingress } from '@aepkit/hub';
import type { Log } from '@aepkit/plugin';
import { BoundedMap } from '@aepkit/utils';
import { type RouteError } from '@aepkit/utils/http';

import { httpError } from './http-statuses.js';

/** After a pause, a token can use the allowance of this many seconds in one burst. */
const BURST_SECONDS = 10;
const MB = 1024 ** 2;
/** Share of the available memory that an endpoint uses by default. */
const MEMORY_SHARE = 0.9;
/** Shortest time between two forced garbage collections, in milliseconds. */
const COLLECT_MS = 10_000;

/**
 * Limits how fast each configured token can send. A request counts as one, or as the number of its
 * Events. A large batch is accepted whole, and the sender then waits longer. Otherwise no retry of
 * that batch could succeed.
 */
export class RateLimits {
  readonly #buckets = new BoundedMap<{ readonly left: number; readonly at: number }>(MAX_TOKENS);
  readonly #readRate: (tokenId: string) => number;

  /** @param readRate returns the allowance per second, or 0 for no limit */
  constructor(readRate: (tokenId: string) => number) {
    this.#readRate = readRate;
  }

  /** @throws RouteError `rate-limited` */
  countRequest(principal: Principal): void {
    const seconds = this.#take(principal, { cost: 1, needed: 1 });
    if (seconds > 0) throw rateLimited(seconds);
  }

  /**
   * @throws RouteError `rate-limited`. For a WebSocket it throws HubError `overloaded`, which
   *   pauses the sender.
   */
  countEvents(count: number, { principal, via }: Ingress): void {
    // `countRequest` has counted the first Event of a request already.
    const isRequest = via !== 'connection';
    // `needed: 0` accepts a batch of any size, unless an earlier one has left the allowance below
    // 0.
    const seconds = this.#take(principal, {
      cost: isRequest ? Math.max(0, count - 1) : count,
      needed: 0,
    });
    if (seconds > 0) {
      throw isRequest
        ? rateLimited(seconds)
        : new HubError('overloaded', 'this token has exceeded its rate limit');
    }
  }

  /**
   * If at least `needed` of the allowance is left, subtracts the cost and returns 0. Otherwise
   * returns the seconds until the next request is allowed.
   */
  #take(
    { tokenId }: Principal,
    { cost, needed }: { readonly cost: number; readonly needed: number },
  ): number {
    if (tokenId === undefined) return 0;
    const rate = this.#readRate(tokenId);
    if (rate === 0) return 0;
    const at = performance.now();
    const before = this.#buckets.get(tokenId) ?? { left: Infinity, at };
    const left = Math.min(rate * BURST_SECONDS, before.left + (rate * (at - before.at)) / 1000);
    if (left < needed) return Math.ceil((1 - left) / rate);
    this.#buckets.set(tokenId, { left: left - cost, at });
    return 0;
  }
}

function rateLimited(seconds: number): RouteError {
  return httpError(
    'rate-limited',
    `this token has exceeded its rate limit. Try again in ${seconds} s`,
    { 'retry-after': String(seconds) },
  );
}

/** Settings of {@link Watermarks}. */
export interface WatermarkValues {
  readonly 'max-memory-mb': number;
  /** Folder of the store, if it is on disk. */
  readonly data?: string;
  readonly 'min-free-mb'?: number;
}

/**
 * Watches disk and memory, so that the endpoint rejects Events before a write fails or the system
 * kills the process. Senders keep rejected Events.
 */
export class Watermarks {
  /**
   * Why no Events are accepted now. It contains no numbers, because `/readyz` shows it without a
   * token.
   */
  problem: string | undefined;
  /** Free space on the disk of the store. */
  freeBytes: number | undefined;
  /** Memory of the process, on Linux without mapped files. */
  memoryBytes = 0;
  readonly #values: WatermarkValues;
  readonly #log: Log;
  readonly #defaultMemoryBytes =
    MEMORY_SHARE * Math.min(totalmem(), process.constrainedMemory() || Infinity);
  #collectedAt = -Infinity;

  constructor(values: WatermarkValues, log: Log) {
    this.#values = values;
    this.#log = log;
  }

  /** Updates {@link Watermarks.problem}, and logs a change. Never rejects. */
  async measure(): Promise<void> {
    const { data, 'min-free-mb': minFreeMb = 0 } = this.#values;
    const disk = data === undefined ? undefined : await statfs(data).catch(() => undefined);
    // Some network file systems report no size.
    this.freeBytes = disk === undefined || disk.blocks === 0 ? undefined : disk.bavail * disk.bsize;
    let problem: string | undefined;
    if (await this.#exceedsMemory()) {
      problem =
        'memory is almost used up. Raise max-memory-mb, or lower max-connections and queue-bytes';
    }
    if ((this.freeBytes ?? Infinity) < minFreeMb * MB) {
      problem = 'the disk is almost full. Free some space, or lower min-free-mb';
    }
    if (problem === this.problem) return;
    this.problem = problem;
    if (problem === undefined) this.#log.warn({}, 'accepting Events again');
    else {
      this.#log.error(
        { freeBytes: this.freeBytes, memoryBytes: this.memoryBytes },
        `rejecting new Events: ${problem}`,
      );
    }
  }

  async #exceedsMemory(): Promise<boolean> {
    // Reading `/proc` fails if no file descriptor is left.
    this.memoryBytes = await ownMemoryBytes().catch(() => this.memoryBytes);
    if (this.memoryBytes <= (this.#values['max-memory-mb'] * MB || this.#defaultMemoryBytes)) {
      return false;
    }
    if (performance.now() - this.#collectedAt >= COLLECT_MS) {
      this.#collectedAt = performance.now();
      // Node can be built without the inspector.
      collectGarbage().catch(() => undefined);
    }
    return true;
  }
}

/**
 * Without new Events, V8 would keep its garbage for minutes, and the endpoint would reject Events
 * for that long. An inspector session opens no port.
 */
async function collectGarbage(): Promise<void> {
  const { Session } = await import('node:inspector/promises');
  const session = new Session();
  session.connect();
  await session.post('HeapProfiler.collectGarbage');
  // `disconnect` needs a lock that V8 still holds while it delivers the result of `post`.
  setImmediate(() => session.disconnect());
}

/**
 * The resident size includes up to gigabytes of the mapped history. Linux takes those pages back
 * when it needs them, so they do not count.
 */
async function ownMemoryBytes(): Promise<number> {
  const status = process.platform === 'linux' ? await readFile('/proc/self/status', 'utf8') : '';
  const kilobytes = /^RssAnon:\s+(\d+)/m.exec(status)?.[1];
  return kilobytes === undefined ? process.memoryUsage.rss() : Number(kilobytes) * 1024;
}
