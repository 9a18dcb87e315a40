import { type Principal, senderOf } from '@aepkit/access';
import type { Names } from '@aepkit/hub';
import type { ReadableLog } from '@aepkit/plugin';
import { coalesced } from '@aepkit/utils';

import { httpError } from '../../http-statuses.js';
import { createMatcher } from './matcher.js';
import { findPlace, isAhead, type Lag, measureLag } from './places.js';
import { type Consumer, Registry } from './registry.js';
import { describeSelection, type parseSave, type Selection } from './requests.js';

/** Leaves a database's other connections to senders and readers. */
const MEASURED_AT_ONCE = 4;

export type MeasuredConsumer = Consumer & Lag & { readonly name: string };

/** The rules of named consumers. Each method throws a `RouteError` if it refuses. */
export class Consumers {
  readonly #log: ReadableLog;
  readonly #registry: Registry;

  constructor(log: ReadableLog, names: Names) {
    this.#log = log;
    this.#registry = new Registry(names);
  }

  /** Returns a consumer, which its first use creates. */
  open(name: string, caller: Principal, selection: Selection): Promise<Consumer> {
    return this.#registry.update(name, async (stored) => {
      const seenAt = Date.now();
      if (stored === undefined) {
        return await this.#registry.create({ token: senderOf(caller), ...selection, seenAt });
      }
      assertOwn(
        name,
        stored,
        caller,
        `Choose another name, or free it with that token: aep consumers delete ${name}`,
      );
      if (describeSelection(stored) === describeSelection(selection)) return { ...stored, seenAt };
      throw httpError(
        'filter-changed',
        `the consumer ${name} reads ${describeSelection(stored)}, and its place says nothing about other Events. Use that filter or another name, or start over with: aep consumers delete ${name}`,
      );
    });
  }

  /** A place only moves forward, since a request can be late, and processes can share a name. */
  async save(
    name: string,
    caller: Principal,
    { id, cursor, handled }: ReturnType<typeof parseSave>,
  ): Promise<Consumer> {
    return await this.#registry.update(name, async (stored) => {
      if (stored?.id !== id) {
        const message = `the consumer ${name} was deleted. To start over, subscribe again`;
        throw httpError('unknown-consumer', message);
      }
      assertOwn(name, stored, caller, 'Use that token');
      const seen = { ...stored, seenAt: Date.now() };
      if (cursor === '') return seen;
      const since = handled && { ...handled, matches: createMatcher(this.#log, stored, caller) };
      const place = await findPlace(this.#log, cursor, since);
      return (await isAhead(this.#log, stored.cursor, place))
        ? seen
        : { ...seen, cursor: place.cursor };
    });
  }

  async delete(name: string, caller: Principal): Promise<void> {
    await this.#registry.update(name, (stored) => {
      if (stored === undefined) {
        const message = `there is no consumer ${name}. To list them, run: aep consumers`;
        throw httpError('unknown-consumer', message);
      }
      if (!caller.scopes.has('owner')) assertOwn(name, stored, caller, 'Use that token');
      return undefined;
    });
  }

  /** Lists every consumer with its lag. Calls that come together share the work. */
  readonly measure: () => Promise<MeasuredConsumer[]> = coalesced(async () => {
    await this.#log.shared?.sync();
    const consumers = await this.#registry.list();
    const lags = new Map<string, Lag>();
    const cursors = new Set(consumers.map(({ cursor }) => cursor)).values();
    const measureNext = async (): Promise<void> => {
      for (const cursor of cursors) lags.set(cursor, await measureLag(this.#log, cursor));
    };
    await Promise.all(Array.from({ length: MEASURED_AT_ONCE }, measureNext));
    return consumers.flatMap((consumer) => {
      const lag = lags.get(consumer.cursor);
      return lag === undefined ? [] : { ...consumer, ...lag };
    });
  });
}

function assertOwn(name: string, { token }: Consumer, caller: Principal, advice: string): void {
  if (token === senderOf(caller)) return;
  throw httpError('forbidden', `the consumer ${name} belongs to the token ${token}. ${advice}`);
}
