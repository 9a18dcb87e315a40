import { type Principal, senderOf } from '@aepkit/access';
import { createId } from '@aepkit/envelope';
import type { Names } from '@aepkit/hub';
import { type Selection, toFilter, toSelection } from '@aepkit/hub/internal';
import type { ReadableLog } from '@aepkit/plugin';
import { BoundedMap, succeeds } from '@aepkit/utils';

import { httpError } from '../../http-statuses.js';
import { isFree, isHeld, renew, secondsLeft, standBy, take } from './hold.js';
import { PlaceSearch, toPlace } from './place-search.js';
import { findSkipped, findStart, isAhead, type Place } from './places.js';
import { Quota } from './quota.js';
import { belongsTo, type Consumer, Registry } from './registry.js';
import {
  describeInterest,
  type Interest,
  type parseOpen,
  type parseReset,
  type parseSave,
} from './requests.js';

/** With the rest of a consumer, and its quotes escaped, it has to fit into a text of `names`. */
const MAX_INTEREST_LENGTH = 14_000;
const MAX_SEARCHES = 2000;

type OpenRequest = ReturnType<typeof parseOpen>;
type SaveRequest = ReturnType<typeof parseSave>;

/** Where a consumer continues. `saved` is false if its log doesn't have that place yet. */
export interface Saved extends Pick<Consumer, 'id' | 'cursor'> {
  readonly saved: boolean;
  /** Set if the search for the place goes on. The same request can ask for its result. */
  readonly pending?: true;
}

/** The rules of named consumers. Each method throws a `RouteError` if it refuses. */
export class Consumers {
  readonly registry: Registry;
  readonly #log: ReadableLog;
  readonly #quota: Quota;
  /** By the consumer's id. */
  readonly #searches = new BoundedMap<PlaceSearch>(MAX_SEARCHES);

  constructor(log: ReadableLog, names: Names, onOutage: (error: unknown) => void) {
    this.#log = log;
    this.registry = new Registry(names, onOutage);
    this.#quota = new Quota(names, this.registry);
  }

  /** Takes a name, which its first use creates. Undefined if the caller has to wait its turn. */
  async open(name: string, caller: Principal, request: OpenRequest): Promise<Consumer | undefined> {
    const { interest, holder, holdMs, wait } = request;
    // Refuses a name that could never be read.
    select(interest, caller);
    const key = await this.#findKey(name, caller);
    const result = await this.registry.update(key, async (stored) => {
      assertOwn(
        name,
        stored,
        caller,
        `Choose another name, or have the owner run: aep consumers delete ${key}`,
      );
      assertSameInterest(name, stored, interest);
      const mayWait = wait && holder !== undefined;
      if (stored.holder === holder || (mayWait ? isFree(stored) : !isHeld(stored))) {
        const cursor = stored.cursor || (await findStart(this.#log)).cursor;
        return { ...take(stored, holder, holdMs), cursor };
      }
      if (mayWait) return standBy(stored, holder);
      const advice = `If that has crashed, the name is free in ${secondsLeft(stored)} s`;
      throw httpError('name-held', `another process holds the name ${name}. ${advice}`);
    });
    if (result !== 'missing') {
      return result.consumer.holder === holder ? result.consumer : undefined;
    }
    if (!request.create) throw deletedError(name);
    const created = await this.#create(key, caller, request);
    return created ?? (await this.open(name, caller, { ...request, create: false }));
  }

  /** Saves a place, and renews or releases the hold. After a reset, it returns the new place. */
  async save(name: string, caller: Principal, request: SaveRequest): Promise<Saved> {
    let finding: Promise<Place | undefined> | undefined;
    let isPending = false as boolean;
    const key = await this.#findKey(name, caller);
    const result = await this.registry.update(key, async (stored) => {
      assertOwn(name, stored, caller, 'Use that token');
      assertMaySave(name, stored, request);
      isPending = false;
      if (stored.id !== request.id || request.cursor === '') return renew(stored, request);

      finding ??= this.#findPlace(stored, caller, request);
      const place = await finding;
      isPending = place === undefined;
      if (place === undefined) return renew(stored, { release: false });
      // A request can be late.
      const isLate =
        place.cursor !== stored.cursor && (await isAhead(this.#log, stored.cursor, place));
      return { ...renew(stored, request), cursor: isLate ? stored.cursor : place.cursor };
    });
    if (result === 'missing') throw deletedError(name);
    const { id, cursor } = result.consumer;
    const saved = result.isSaved && !isPending;
    // Only a holder has a use for a renewal by itself.
    if (!saved && request.holder === undefined) {
      throw httpError('unavailable', "the place isn't saved yet. Try again", {
        'retry-after': '1',
      });
    }
    return isPending ? { id, cursor, saved, pending: true } : { id, cursor, saved };
  }

  /** Moves a name to a time. Its holder keeps it, and hears of the new place at its next save. */
  async reset(name: string, caller: Principal, { since, skip }: ReturnType<typeof parseReset>) {
    const key = await this.#findKey(name, caller);
    const consumer = toManaged(name, await this.registry.get(key), caller);
    const start = await findStart(this.#log, since);
    const skippedAt = skip
      ? undefined
      : await findSkipped(this.#log, select(consumer, caller), consumer.cursor, start);
    if (skippedAt !== undefined) {
      const first = new Date(skippedAt).toISOString();
      const message = `that skips Events that ${name} has yet to handle, from ${first} on`;
      throw httpError('skips-events', message);
    }
    const place = { id: createId(), cursor: start.cursor };
    await this.registry.write(key, (stored) => ({ ...toManaged(name, stored, caller), ...place }));
    return place;
  }

  async delete(name: string, caller: Principal): Promise<void> {
    const key = await this.#findKey(name, caller);
    let token = '';
    await this.registry.write(key, (stored) => {
      ({ token } = toManaged(name, stored, caller));
      return undefined;
    });
    // If this fails, the grant expires by itself.
    await succeeds(this.#quota.free(token, key));
  }

  /**
   * A token with a prefix has names of its own, so that customers can't take or find each other's.
   * It keeps those from before it had a prefix.
   */
  async #findKey(name: string, caller: Principal): Promise<string> {
    if (caller.only?.sessionPrefixes === undefined) return name;
    const token = senderOf(caller);
    return (await this.registry.get(name))?.token === token ? name : `${name}@${token}`;
  }

  /** Returns undefined if another process was faster. */
  async #create(key: string, caller: Principal, request: OpenRequest) {
    const { interest, since, holder, holdMs } = request;
    if (JSON.stringify(interest).length > MAX_INTEREST_LENGTH) {
      throw httpError(
        'too-large',
        `a name's filter can have up to ${MAX_INTEREST_LENGTH} characters`,
      );
    }
    const token = senderOf(caller);
    const { cursor } = await findStart(this.#log, since);
    await this.#quota.grant(token, key);
    const [customer] = caller.only?.sessionPrefixes ?? [];
    const fields = { id: createId(), token, customer, ...interest, cursor, seenAt: 0 };
    const consumer = take(fields, holder, holdMs);
    return (await this.registry.create(key, consumer)) ? consumer : undefined;
  }

  #findPlace(stored: Consumer, caller: Principal, { cursor, handled }: SaveRequest) {
    if (handled === undefined) return toPlace(this.#log, cursor);
    const search = this.#searches.touch(stored.id) ?? new PlaceSearch(this.#log);
    this.#searches.set(stored.id, search);
    return search.find(select(stored, caller), cursor, handled);
  }
}

function select({ filter, prefixes }: Interest, caller: Principal): Selection {
  return toSelection(toFilter({ text: filter }), prefixes, caller);
}

/** The error doesn't name the other token, which the caller may not be allowed to know of. */
function assertOwn(name: string, stored: Consumer, caller: Principal, advice: string): void {
  if (belongsTo(stored, caller)) return;
  throw httpError('forbidden', `the consumer ${name} belongs to another token. ${advice}`);
}

function assertSameInterest(name: string, stored: Interest, interest: Interest): void {
  if (describeInterest(stored) === describeInterest(interest)) return;
  throw httpError(
    'filter-changed',
    `the consumer ${name} reads ${describeInterest(stored)}, and its place says nothing about other Events. Use that filter or another name, or start over with: aep consumers delete ${name}`,
  );
}

function assertMaySave(name: string, stored: Consumer, { id, holder }: SaveRequest): void {
  // Only a holder can be told of a reset.
  if (holder === undefined && stored.id !== id) throw deletedError(name);
  if (holder === undefined ? !isHeld(stored) : holder === stored.holder) return;
  throw httpError('name-held', `another process has taken over the name ${name}`);
}

/** Returns a consumer that the caller may reset or delete. */
function toManaged(name: string, stored: Consumer | undefined, caller: Principal): Consumer {
  if (stored === undefined) {
    const message = `there is no consumer ${name}. To list them, run: aep consumers`;
    throw httpError('unknown-consumer', message);
  }
  if (!caller.scopes.has('owner')) assertOwn(name, stored, caller, 'Use that token');
  return stored;
}

function deletedError(name: string): Error {
  const message = `the consumer ${name} was deleted or reset. To go on, subscribe again`;
  return httpError('unknown-consumer', message);
}
