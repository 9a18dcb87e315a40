import { isCount, isInstance, succeeds } from '@aepkit/utils';

import { HOLD_MS } from './name-request.js';
import { NamedPlace, type NameSettings, type Subscriber } from './named-place.js';

/** What a client adds to the options of its subscriptions. */
export interface NameOptions {
  /** Unset if its transport has no named consumers. */
  readonly names?: NamedPlaces | undefined;
}

/** Opens the places of a client's named subscriptions, and saves each one when that ends. */
export class NamedPlaces {
  readonly #settings: NameSettings;
  readonly #saves = new Set<Promise<unknown>>();

  constructor(settings: NameSettings) {
    this.#settings = settings;
  }

  open(subscriber: Subscriber): NamedPlace {
    const place = new NamedPlace({ ...this.#settings, ...subscriber });
    // The loop does this too, and reports a failure. But it may be busy when the program exits.
    subscriber.ended.addEventListener('abort', () => {
      const saving = subscriber.isBusy() ? place.flush() : place.release();
      const save = succeeds(saving).finally(() => this.#saves.delete(save));
      this.#saves.add(save);
    });
    return place;
  }

  /** Waits for the subscriptions that have ended. Never rejects. */
  async saved(): Promise<void> {
    await Promise.all(this.#saves);
  }
}

interface NamedOptions extends NameOptions {
  readonly name?: unknown;
  readonly since?: unknown;
  readonly holdMs?: unknown;
  readonly live?: boolean | undefined;
  readonly from?: unknown;
  readonly positions?: unknown;
  readonly resume?: unknown;
  readonly redeliveries?: unknown;
}

/**
 * Returns the place of a subscription, if it has a name.
 *
 * @param interest which Events it reads
 * @throws TypeError or RangeError if its options don't allow one
 */
export function openPlace(
  options: NamedOptions,
  interest: object,
  subscriber: Omit<Subscriber, 'name' | 'request'>,
): NamedPlace | undefined {
  const { name, names, since, holdMs, live = true } = options;
  if (name === undefined) {
    if ((since ?? holdMs) !== undefined) throw new TypeError('since and holdMs need a name');
    return undefined;
  }
  if (typeof name !== 'string') throw new TypeError("name must be a string, such as 'failures'");
  if (names === undefined) {
    throw new TypeError('name needs the WebSocket or HTTP client. With this one, use positions');
  }
  assertNoOtherStart(options);
  const request = { ...interest, since: toSince(since), holdMs: toHoldMs(holdMs), wait: live };
  return names.open({ ...subscriber, name, request });
}

function assertNoOtherStart({ from = 'all', positions, resume, redeliveries }: NamedOptions): void {
  if (from !== 'all' || (positions ?? resume) !== undefined) {
    throw new TypeError(
      'a name decides where to start, so leave out from, positions and resume. For a new name, use since',
    );
  }
  if (redeliveries === true) throw new TypeError("a name can't be combined with redeliveries");
}

/** The collector reads a string, and refuses one that isn't a time. */
function toSince(since: unknown): number | string | undefined {
  const value = isInstance(since, Date) ? since.getTime() : since;
  if (value === undefined || typeof value === 'string') return value;
  if (typeof value === 'number' && Number.isFinite(value)) return value;
  throw new TypeError("since must be a valid Date, Unix milliseconds, an ISO time or 'now'");
}

function toHoldMs(holdMs: unknown = HOLD_MS.min): number {
  if (isCount(holdMs) && holdMs >= HOLD_MS.min && holdMs <= HOLD_MS.max) return holdMs;
  throw new RangeError(`holdMs must be a whole number from ${HOLD_MS.min} to ${HOLD_MS.max}`);
}
