// What every client takes from its caller, so that a value means the same in all of them.
import type { Capture, EventFilter, JsonObject, PositionInput } from '@aepkit/envelope';
import { errorMessage, ignoreErrors, isInstance, isObject, isPlainObject } from '@aepkit/utils';

import { parseFrom } from './interest.js';
import type { StreamRequest } from './transport.js';

/** What to subscribe to (AEP-0003 §6.5). */
export interface SubscribeRequest {
  /**
   * An attr-match filter, or its JSON. A member that's `undefined` is a `TypeError`.
   * @defaultValue all Events
   */
  readonly filter?: EventFilter | JsonObject | string | undefined;
  /**
   * Where to start: with all stored Events, or after these positions. A missing `epoch` is 0.
   * @defaultValue only new Events
   */
  readonly from?: 'all' | readonly PositionInput[] | undefined;
  /**
   * The highest capture level to receive.
   * @defaultValue Events as stored
   */
  readonly capture?: Capture | undefined;
}

/**
 * Converts a caller's request for the wire. The endpoint validates what's inside the filter.
 *
 * @throws TypeError if `filter` or `from` has the wrong shape
 */
export function toStreamRequest({ filter, from, capture }: SubscribeRequest): StreamRequest {
  return { filter: toFilterText(filter), from: toFrom(from), capture };
}

function toFilterText(filter: SubscribeRequest['filter']): string | undefined {
  if (filter === undefined) return undefined;
  if (isPlainObject(filter)) return encodeFilter(filter, 'filter');
  if (typeof filter === 'string' && isObject(ignoreErrors((): unknown => JSON.parse(filter)))) {
    return filter;
  }
  if (isInstance(filter, Promise)) throw new TypeError('filter is a promise. Await it first');
  throw new TypeError("filter must be an object such as { type: 'tool.*' }, or its JSON");
}

/** `JSON.stringify` would drop what it can't express, and the filter would then match more. */
function encodeFilter(value: unknown, path: string): string {
  if (value === undefined) {
    throw new TypeError(`${path} is undefined. To match any value, leave it out`);
  }
  if (typeof value === 'bigint') return String(value);
  if (Array.isArray(value)) {
    return `[${Array.from(value, (each, index) => encodeFilter(each, `${path}[${index}]`)).join()}]`;
  }
  if (isPlainObject(value)) {
    const members = Object.getOwnPropertyNames(value).map(
      (name) => `${JSON.stringify(name)}:${encodeFilter(value[name], `${path}.${name}`)}`,
    );
    return `{${members.join()}}`;
  }
  if (value === null || ['string', 'number', 'boolean'].includes(typeof value)) {
    return JSON.stringify(value);
  }
  throw new TypeError(`${path} must be a string, an integer, a boolean or a list of them`);
}

function toFrom(from: SubscribeRequest['from']): StreamRequest['from'] {
  if (from === undefined) return undefined;
  const withEpoch = (position: unknown) =>
    isObject(position)
      ? { session: position.session, epoch: position.epoch ?? 0, seq: position.seq }
      : position;
  try {
    return parseFrom({ value: Array.isArray(from) ? from.map(withEpoch) : from }, Infinity);
  } catch (cause) {
    throw new TypeError(`${errorMessage(cause)}, as in [{ session: 's1', seq: 7 }]`, { cause });
  }
}
