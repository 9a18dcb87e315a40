// What every client takes from its caller, so that a value means the same in all of them.
import type { Capture, EventFilter, JsonObject, PositionInput } from '@aepkit/envelope';
import { errorMessage, ignoreErrors, isObject } from '@aepkit/utils';

import { parseFrom } from './interest.js';
import type { StreamRequest } from './transport.js';

/** What to subscribe to (AEP-0003 §6.5). */
export interface SubscribeRequest {
  /**
   * An attr-match filter, or its JSON.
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
  const text = typeof filter === 'string' ? filter : JSON.stringify(filter);
  if (isObject(ignoreErrors((): unknown => JSON.parse(text)))) return text;
  throw new TypeError("filter must be an object such as { type: 'tool.*' }, or its JSON");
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
