import { readFile } from 'node:fs/promises';
import { totalmem } from 'node:os';
import { getHeapStatistics } from 'node:v8';

import type { Principal } from '@aepkit/access';
import { MAX_TOKENS } from '@aepkit/access/internal';
import type { Limits } from '@aepkit/binding';
import { LIMITS } from '@aepkit/binding/internal';
import { endpointSettings, type EndpointValues } from '@aepkit/config';
import { HubError, type Ingress } from '@aepkit/hub';
import type { Logger } from '@aepkit/plugin';
import { BoundedMap, heapLimit, own, systemTimers, within } from '@aepkit/utils';
import { freeBytes } from '@aepkit/utils/files';
import { type RouteError } from '@aepkit/utils/http';

import type { OpenStore } from './definition.js';
import { httpError } from './http-statuses.js';
import type { ReloadedValues } from './reloaded-settings.js';

/** A bucket holds this many seconds' worth of the rate. */
const BURST_SECONDS = 10;
const MB = 1024 ** 2;
/** The default memory limit, as a fraction of what's available. */
const MEMORY_SHARE = 0.9;
/** Above this fraction of its heap, V8 may end a process whose collections free too little. */
const HEAP_SHARE = 0.8;
/** Minimum interval between forced garbage collections while Events are being rejected. */
const GC_INTERVAL_MS = 10_000;
const GC_TIMEOUT_MS = 1000;

/** Returns the limits that have a setting, such as `max-body-bytes` for `maxBodyBytes`. */
export function limitsFromSettings(values: EndpointValues): Partial<Limits> {
  const limits = Object.keys(LIMITS).flatMap((name) => {
    const key = name.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`);
    return key in endpointSettings ? [[name, own(values, key)]] : [];
  });
  return {
    ...(Object.fromEntries(limits) as Partial<Limits>),
    maxBatchEvents: values['max-batch'],
  };
}

/**
 * A token bucket for each configured token. A request costs one, or one per Event. Large batches
 * may overdraw the bucket, since they could otherwise never succeed.
 */
export class RateLimits {
  readonly #buckets = new BoundedMap<{ readonly balance: number; readonly updatedAt: number }>(
    MAX_TOKENS,
  );
  readonly #readRate: (tokenId: string) => number;

  /** @param readRate returns the allowance per second, or 0 for no limit */
  constructor(readRate: (tokenId: string) => number) {
    this.#readRate = readRate;
  }

  /** @throws RouteError `rate-limited` if the bucket is empty */
  countRequest(principal: Principal): void {
    const retryAfterSeconds = this.#charge(principal, { cost: 1, minBalance: 1 });
    if (retryAfterSeconds > 0) throw namingCaller(rateLimited(retryAfterSeconds), principal);
  }

  /** @throws RouteError `rate-limited`, or HubError `overloaded` to pause a duplex connection */
  countEvents(count: number, { principal, via }: Ingress): void {
    // `countRequest` has already charged for a request's first Event.
    const isRequest = via !== 'connection';
    // `minBalance: 0` admits a batch of any size, unless the bucket is already overdrawn.
    const retryAfterSeconds = this.#charge(principal, {
      cost: isRequest ? Math.max(0, count - 1) : count,
      minBalance: 0,
    });
    if (retryAfterSeconds > 0) {
      const cause = rateLimited(retryAfterSeconds);
      throw isRequest
        ? cause
        : new HubError('overloaded', 'this token has exceeded its rate limit', { cause });
    }
  }

  /** Charges `cost` and returns 0 if at least `minBalance` is left, or else the seconds to wait. */
  #charge(
    { tokenId }: Principal,
    { cost, minBalance }: { readonly cost: number; readonly minBalance: number },
  ): number {
    if (tokenId === undefined) return 0;
    const rate = this.#readRate(tokenId);
    if (rate === 0) return 0;
    const now = performance.now();
    const bucket = this.#buckets.get(tokenId) ?? { balance: Infinity, updatedAt: now };
    const balance = Math.min(
      rate * BURST_SECONDS,
      bucket.balance + (rate * (now - bucket.updatedAt)) / 1000,
    );
    if (balance < minBalance) return Math.ceil((1 - balance) / rate);
    this.#buckets.set(tokenId, { balance: balance - cost, updatedAt: now });
    return 0;
  }
}

/** Returns the name of the configured token that a caller uses, or that signed its browser in. */
export function tokenNameOf({ tokenId }: Principal): string | undefined {
  return tokenId?.split('#', 1)[0];
}

/** For an error that precedes admission, when the binding doesn't know the caller yet. */
export function namingCaller(error: RouteError, principal: Principal): RouteError {
  error.knownCaller = tokenNameOf(principal);
  return error;
}

function rateLimited(retryAfterSeconds: number): RouteError {
  return httpError(
    'rate-limited',
    `this token has exceeded its rate limit. Try again in ${retryAfterSeconds} s`,
    { 'retry-after': String(retryAfterSeconds) },
  );
}

type WatchedStore = Pick<OpenStore, 'folder' | 'sizeSetting'>;

/**
 * Watches disk and memory, so that the endpoint rejects Events before a write fails, the heap runs
 * out or the system kills the process. Senders keep rejected Events.
 */
export class Watermarks {
  /** Why Events are being rejected. It omits figures, because `/readyz` is public. */
  problem: string | undefined;
  /** Free space on the store's disk. */
  freeBytes: number | undefined;
  /** The process's memory use, excluding mapped files on Linux. */
  memoryBytes = 0;
  readonly #store: WatchedStore;
  readonly #reloaded: () => ReloadedValues;
  readonly #logger: Logger;
  readonly #defaultMemoryBytes =
    MEMORY_SHARE * Math.min(totalmem(), process.constrainedMemory() || Infinity);
  #lastGcAt = -Infinity;

  constructor(store: WatchedStore, reloaded: () => ReloadedValues, logger: Logger) {
    this.#store = store;
    this.#reloaded = reloaded;
    this.#logger = logger;
  }

  /** Updates {@link Watermarks.problem}, and logs a change. Never rejects. */
  async measure(): Promise<void> {
    const { 'min-free-mb': minFreeMb = 0 } = this.#reloaded();
    const { folder, sizeSetting } = this.#store;
    this.freeBytes = folder === undefined ? undefined : await freeBytes(folder);
    let problem = await this.#findMemoryProblem();
    if ((this.freeBytes ?? Infinity) < minFreeMb * MB) {
      const limit = sizeSetting === undefined ? '' : ` delete old Events with ${sizeSetting},`;
      problem = `the disk is almost full. Free some space,${limit} or lower min-free-mb`;
    }
    if (problem === this.problem) return;
    this.problem = problem;
    if (problem === undefined) {
      this.#logger.warn({}, 'accepting Events again');
    } else {
      this.#logger.error(
        { freeBytes: this.freeBytes, memoryBytes: this.memoryBytes },
        `rejecting new Events: ${problem}`,
      );
    }
  }

  /** Garbage is no reason to reject Events, so it's collected before that begins. */
  async #findMemoryProblem(): Promise<string | undefined> {
    const problem = await this.#checkMemory();
    const isDue =
      this.problem === undefined || performance.now() - this.#lastGcAt >= GC_INTERVAL_MS;
    if (problem === undefined || !isDue) return problem;
    this.#lastGcAt = performance.now();
    // Node can be built without the inspector.
    await within(systemTimers, GC_TIMEOUT_MS, collectGarbage()).catch(() => undefined);
    return await this.#checkMemory();
  }

  async #checkMemory(): Promise<string | undefined> {
    // Reading `/proc` fails if no file descriptor is left.
    this.memoryBytes = await readMemoryBytes().catch(() => this.memoryBytes);
    if (this.memoryBytes > (this.#reloaded()['max-memory-mb'] * MB || this.#defaultMemoryBytes)) {
      return 'memory is almost used up. Raise max-memory-mb, or lower max-connections and queue-bytes';
    }
    return getHeapStatistics().used_heap_size > HEAP_SHARE * heapLimit()
      ? "the heap is almost full. Add memory or raise Node's --max-old-space-size, or lower buffer-bytes and max-connections"
      : undefined;
  }
}

/**
 * An idle V8 holds on to its garbage for minutes, and the endpoint would reject Events for that
 * long. An in-process inspector session doesn't open a port.
 */
async function collectGarbage(): Promise<void> {
  const { Session } = await import('node:inspector/promises');
  const session = new Session();
  session.connect();
  await session.post('HeapProfiler.collectGarbage');
  // `disconnect` needs a lock that V8 still holds while it delivers the result of `post`.
  setImmediate(() => session.disconnect());
}

/** RSS can include gigabytes of memory-mapped history, which Linux reclaims on demand. */
async function readMemoryBytes(): Promise<number> {
  const status = process.platform === 'linux' ? await readFile('/proc/self/status', 'utf8') : '';
  const kilobytes = /^RssAnon:\s+(\d+)/m.exec(status)?.[1];
  return kilobytes === undefined ? process.memoryUsage.rss() : Number(kilobytes) * 1024;
}
