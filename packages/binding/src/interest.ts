// What a consumer asks for, and the checks that don't depend on a filter dialect (AEP-0003 §6.5).
import { type Capture, CAPTURES, type Position } from '@aepkit/envelope';
import { isCapture, lowestPositions, parseJson } from '@aepkit/envelope/internal';
import { errorMessage, isCount, isNonEmptyString, isObject, own } from '@aepkit/utils';
import { RouteError } from '@aepkit/utils/http';

/** A filter as text from a URL, or as a JSON value that the caller parsed. */
export type FilterRequest = { readonly text: string } | { readonly value: unknown };

/**
 * Where a subscription starts: `'all'`, positions, or either of them as text or as a parsed JSON
 * value.
 */
export type FromRequest =
  'all' | readonly Position[] | { readonly text: string } | { readonly value: unknown };

/** What a consumer asks for, as it was received. The backend validates all of it. */
export interface Interest {
  /**
   * An attr-match filter (AEP-0003 §6).
   * @defaultValue all Events
   */
  readonly filter?: FilterRequest | undefined;
  /**
   * A list of session prefixes, which narrows the filter (spec/aepkit-prefixes.md).
   * @defaultValue all sessions
   */
  readonly prefixes?: unknown;
  /**
   * The capture ceiling (AEP-0003 §6.4).
   * @defaultValue Events as stored
   */
  readonly capture?: unknown;
  /** Where to replay from. Without it, or with no positions, there's no replay. */
  readonly from?: FromRequest | undefined;
  /**
   * Opts in to `Sink.cursor` and `Sink.gap`. Unless it's `NO_CURSOR` or is refused, the replay
   * starts here instead of at `from`. Ignored if the log doesn't support cursors.
   */
  readonly cursor?: string | undefined;
  /**
   * With a cursor, also delivers Events that are resent after they were stored. Commands and their
   * acks are redelivered in any case.
   * @defaultValue false
   */
  readonly redeliveries?: boolean | undefined;
  /**
   * Set to `false` to end the subscription after the replay.
   * @defaultValue true
   */
  readonly live?: boolean | undefined;
}

/** The default limit on the positions in one `from`. */
export const MAX_POSITIONS = 10_000;
/** Valid positions nest two levels deep. Allowing more gives a better error message. */
const MAX_FROM_DEPTH = 8;
/** The `seq` with which the reference clients ask for a whole epoch. */
const BEFORE_FIRST_SEQ = -1;
const INVALID_FROM = 'from: expected "all" or an array of positions';

/**
 * Validates a requested capture ceiling.
 *
 * @throws {@link RouteError} `invalid-filter` if it's unknown
 */
export function parseCapture(capture: unknown): Capture | undefined {
  if (capture === undefined || isCapture(capture)) return capture;
  // If an unknown ceiling were ignored, the consumer would get more than it asked for.
  throw invalidInterest(`capture: expected one of ${CAPTURES.join(', ')}`);
}

/**
 * Validates `from`. If it names a session twice, the lower position wins. A `seq` of -1 stands for
 * the position before 0.
 *
 * @throws {@link RouteError} `invalid-filter` if it's malformed, or `limit-exceeded`
 */
export function parseFrom(
  from: FromRequest | undefined,
  maxPositions: number = MAX_POSITIONS,
): 'all' | Position[] | undefined {
  if (from === undefined) return undefined;
  const value = unwrapFrom(from);
  if (value === 'all') return value;
  if (!Array.isArray(value)) throw invalidInterest(INVALID_FROM);
  if (value.length > maxPositions) {
    const detail = `from: ${value.length} positions exceed the limit of ${maxPositions}. Split them over several subscriptions`;
    throw new RouteError(400, 'limit-exceeded', detail);
  }
  return [...lowestPositions(value.map(parsePosition)).values()];
}

/** Creates the error for an invalid subscription, whichever parameter is to blame. */
export function invalidInterest(detail: string): RouteError {
  return new RouteError(400, 'invalid-filter', detail);
}

function unwrapFrom(from: unknown): unknown {
  if (!isObject(from)) return from;
  if (typeof from.text === 'string') return parseFromText(from.text);
  return Object.hasOwn(from, 'value') ? from.value : from;
}

/** Parses `from` in a URL, where `all` must be unquoted. */
function parseFromText(text: string): unknown {
  if (text === 'all') return text;
  let value: unknown;
  try {
    value = parseJson(text, { maxDepth: MAX_FROM_DEPTH });
  } catch (error) {
    throw invalidInterest(`from: ${errorMessage(error)}. Send all, or a JSON array of positions`);
  }
  if (!Array.isArray(value)) throw invalidInterest(INVALID_FROM);
  return value;
}

function parsePosition(position: unknown, index: number): Position {
  const path = `from[${index}]`;
  if (!isObject(position)) throw invalidInterest(`${path}: expected an object`);
  const session = own(position, 'session');
  const epoch = own(position, 'epoch');
  const seq = own(position, 'seq');
  if (!isNonEmptyString(session)) {
    throw invalidInterest(`${path}.session: expected a non-empty string`);
  }
  return {
    session,
    epoch: parseCount(epoch, `${path}.epoch`),
    seq: seq === BEFORE_FIRST_SEQ ? seq : parseCount(seq, `${path}.seq`),
  };
}

function parseCount(value: unknown, path: string): number {
  if (!isCount(value)) throw invalidInterest(`${path}: expected an integer of at least 0`);
  // Adding 0 turns -0 into 0.
  return value + 0;
}
