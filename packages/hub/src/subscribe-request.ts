import type { Principal, Restriction } from '@aepkit/access';
import {
  compileFilter,
  type EventFilter,
  type Filter,
  FilterError,
  parseFilter,
} from '@aepkit/attr-match';
import { CAPTURES, type Position } from '@aepkit/envelope';
import { isCapture, lowestPositions, parseJson } from '@aepkit/envelope/helpers';
import { isCount, isObject, own } from '@aepkit/utils';

import type { Ceiling, FilterRequest, SubscribeRequest } from './contracts.js';
import { HubError } from './errors.js';
import type { ReplayFrom } from './event-log.js';
import { CEILINGS, type LiveSubscription } from './fanout.js';
import type { ResolvedOptions } from './hub-state.js';

interface ParsedRequest extends Pick<
  LiveSubscription,
  'id' | 'filter' | 'senders' | 'rank' | 'live'
> {
  /** Undefined if there's nothing to replay. */
  readonly from: ReplayFrom | undefined;
}

const MAX_ID_LENGTH = 256;
const MATCH_ALL: Filter = compileFilter({});
/** Valid positions nest two levels deep. Allowing more gives a better error message. */
const MAX_FROM_DEPTH = 8;

/**
 * Validates and normalizes a subscription request (AEP-0003 §6.5).
 *
 * @throws {@link HubError} if any part of it is invalid or not allowed
 */
export function parseRequest(
  request: SubscribeRequest,
  options: ResolvedOptions,
  principal: Principal,
): ParsedRequest {
  const id = parseId(request.id);
  const requestedFilter = request.filter === undefined ? MATCH_ALL : toFilter(request.filter);
  const filter = applyRestriction(requestedFilter, principal.only);
  const senders = principal.only?.sender;
  if (senders !== undefined && options.log.findSessions === undefined) {
    throw new HubError(
      'unauthorized',
      'the token is limited to its own sessions, but this endpoint does not track senders. Use a collector, or another token',
    );
  }

  // The stricter of the two ceilings wins.
  const rank = Math.min(
    CEILINGS.indexOf(parseCapture(request.capture)),
    CEILINGS.indexOf(principal.ceiling),
  );
  // Fail closed: `lower` would treat rank -1 as no ceiling at all.
  if (rank < 0) {
    throw new HubError(
      'unauthorized',
      `principal.ceiling is unknown. Set it to one of ${CAPTURES.join(', ')}`,
    );
  }
  const live = request.live !== false;
  // As in the reference relay, a replay without `from` covers the sessions in the filter.
  const impliedFrom =
    live || requestedFilter.sessions === undefined ? undefined : ({ type: 'all' } as const);
  const from = limitToFilter(parseFrom(request.from, options) ?? impliedFrom, filter);
  return { id, filter, senders, rank, from, live };
}

function parseId(id: unknown): string {
  if (typeof id !== 'string' || id === '') {
    throw new HubError('invalid-filter', 'id: expected a non-empty string');
  }
  if (id.length > MAX_ID_LENGTH) {
    throw new HubError(
      'limit-exceeded',
      `id: longer than ${MAX_ID_LENGTH} characters. Choose a shorter one`,
    );
  }
  return id;
}

function toFilter(request: FilterRequest): Filter {
  try {
    return 'text' in request
      ? parseFilter(request.text)
      : compileFilter(request.value as EventFilter);
  } catch (error) {
    if (!(error instanceof FilterError)) throw error;
    throw new HubError(error.wireCode, `filter: ${error.message}`, { cause: error });
  }
}

/** Folds a token's restriction into the filter, so it covers live Events, replays and gaps. */
function applyRestriction(filter: Filter, only: Restriction | undefined): Filter {
  if (only === undefined) return filter;
  const value: Record<string, unknown> = { ...filter.source };
  for (const attribute of ['agent', 'session'] as const) {
    const allowed = only[attribute]?.filter(
      (name) => value[attribute] === undefined || [value[attribute]].flat().includes(name),
    );
    if (allowed?.length === 0) {
      throw new HubError(
        'unauthorized',
        `the token is restricted to other ${attribute}s. Change the filter, or use another token`,
      );
    }
    if (allowed !== undefined) value[attribute] = allowed;
  }
  return toFilter({ value });
}

function parseCapture(capture: unknown): Ceiling {
  if (capture === undefined || isCapture(capture)) return capture;
  // If an unknown ceiling were ignored, the consumer would get more than it asked for.
  throw new HubError('invalid-filter', `capture: expected one of ${CAPTURES.join(', ')}`);
}

function parseFrom(from: unknown, options: ResolvedOptions): ReplayFrom | undefined {
  if (from === undefined) return undefined;
  const value = unwrapFrom(from);
  if (value === 'all') {
    if (!options.replayAll) {
      throw new HubError(
        'invalid-filter',
        'from: "all" is not offered here. Pass a list of positions instead',
      );
    }
    return { type: 'all' };
  }
  if (!Array.isArray(value)) {
    throw new HubError('invalid-filter', 'from: expected "all" or an array of positions');
  }
  if (value.length > options.maxPositions) {
    throw new HubError(
      'limit-exceeded',
      `from: ${value.length} positions exceed the limit of ${options.maxPositions}. Split them over several subscriptions`,
    );
  }
  const bySession = lowestPositions(value.map(parsePosition));
  return { type: 'positions', positions: [...bySession.values()] };
}

/** Unwraps any form of `FromRequest`, without validating it. */
function unwrapFrom(from: unknown): unknown {
  if (!isObject(from)) return from;
  if (typeof from.text === 'string') return from.text === 'all' ? 'all' : parseFromText(from.text);
  return Object.hasOwn(from, 'value') ? from.value : from;
}

/**
 * Parses `from` in a URL, where `all` must be unquoted. The JSON string `"all"` becomes undefined,
 * which `parseFrom` rejects.
 */
function parseFromText(text: string): unknown {
  try {
    const value = parseJson(text, { maxDepth: MAX_FROM_DEPTH });
    return value === 'all' ? undefined : value;
  } catch (error) {
    throw new HubError(
      'invalid-filter',
      `from: ${error instanceof Error ? error.message : 'not JSON'}. Send all, or a JSON array of positions`,
      { cause: error },
    );
  }
}

function parsePosition(position: unknown, i: number): Position {
  const path = `from[${i}]`;
  if (!isObject(position)) throw new HubError('invalid-filter', `${path}: expected an object`);
  const session = own(position, 'session');
  if (typeof session !== 'string' || session === '') {
    throw new HubError('invalid-filter', `${path}.session: expected a non-empty string`);
  }
  return {
    session,
    epoch: readCount(position, 'epoch', path),
    // The reference clients use -1 for the position before seq 0.
    seq: own(position, 'seq') === -1 ? -1 : readCount(position, 'seq', path),
  };
}

function readCount(position: Record<string, unknown>, name: 'epoch' | 'seq', path: string): number {
  const value = own(position, name);
  if (!isCount(value)) {
    throw new HubError('invalid-filter', `${path}.${name}: expected an integer of at least 0`);
  }
  // Adding 0 turns -0 into 0.
  return value + 0;
}

/**
 * Sessions that the filter excludes are not replayed. They get no gap markers either, since a
 * marker would reveal that the session exists.
 */
function limitToFilter(from: ReplayFrom | undefined, filter: Filter): ReplayFrom | undefined {
  if (from?.type !== 'positions') return from;
  const { sessions } = filter;
  const positions =
    sessions === undefined
      ? from.positions
      : from.positions.filter(({ session }) => sessions.has(session));
  return positions.length === 0 ? undefined : { type: 'positions', positions };
}
