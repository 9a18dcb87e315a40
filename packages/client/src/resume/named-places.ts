import { succeeds } from '@aepkit/utils';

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
    // The loop saves too, and reports a failure. But it may be busy when the program exits.
    subscriber.ended.addEventListener('abort', () => {
      const save = succeeds(place.flush()).finally(() => this.#saves.delete(save));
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
  readonly from?: unknown;
  readonly positions?: unknown;
  readonly resume?: unknown;
  readonly redeliveries?: unknown;
}

/**
 * Returns the place of a subscription, if it has a name.
 *
 * @throws TypeError if its options don't allow one
 */
export function openPlace(
  { name, names, from = 'all', positions, resume, redeliveries }: NamedOptions,
  subscriber: Omit<Subscriber, 'name'>,
): NamedPlace | undefined {
  if (name === undefined) return undefined;
  if (typeof name !== 'string') throw new TypeError("name must be a string, such as 'failures'");
  if (names === undefined) {
    throw new TypeError('name needs the WebSocket or HTTP client. With this one, use positions');
  }
  if (from !== 'all' || (positions ?? resume) !== undefined) {
    throw new TypeError('a name decides where to start, so leave out from, positions and resume');
  }
  if (redeliveries === true) throw new TypeError("a name can't be combined with redeliveries");
  return names.open({ ...subscriber, name });
}
