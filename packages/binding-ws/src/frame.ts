import type { DeliveredPosition, Identity, Role, RosterEntry } from '@aepkit/binding';
import type { Position } from '@aepkit/envelope';
import { defined, type ExactJsonObject } from '@aepkit/utils';

/** First frame in each direction (AEP-0003 §4). */
export interface HelloFrame {
  readonly type: 'hello';
  /**
   * A client lists the versions it supports, newest first, and the endpoint replies with its
   * choice.
   */
  readonly versions: readonly string[];
  readonly role: Role;
  readonly identity?: Identity;
  /**
   * Capabilities as the sender wrote them, including unknown ones. Integers above 2^53−1 are
   * `bigint`s.
   */
  readonly capabilities?: ExactJsonObject;
}

/** Requests a subscription (AEP-0003 §6.5). Its members are not validated yet. */
export interface SubscribeFrame {
  readonly type: 'subscribe';
  readonly id: string;
  /** An attr-match filter as JSON; integers beyond ±(2^53−1) are `bigint`s. */
  readonly filter?: unknown;
  /** Positions, or `all`. */
  readonly from?: unknown;
  /** The requested capture level. */
  readonly capture?: unknown;
  /** Our extension: a list of session prefixes. */
  readonly 'aepkit.prefixes'?: unknown;
  /** Our extension: the cursor to resume at, or an empty string to get one. */
  readonly 'aepkit.cursor'?: string | undefined;
  /** Our extension: with a cursor, also asks for resent Events. */
  readonly 'aepkit.redeliveries'?: true | undefined;
}

/**
 * Asks which sessions have a connected emitter that accepts commands. The response is the same
 * frame with `entries` (AEP-0003 §4.1).
 */
interface RosterFrame {
  readonly type: 'roster';
  readonly id: string;
  readonly entries?: readonly RosterEntry[];
  /** Our extension: there are more entries than fit. */
  readonly truncated?: true;
}

/** Rejects a message (AEP-0003 §2). */
export interface ErrorFrame {
  readonly type: 'error';
  readonly code: string;
  /** `id` of the rejected `subscribe` or `roster`. */
  readonly id?: string;
  /** `id` of the rejected command or Event. */
  readonly cause?: string;
  /** The versions that the endpoint supports, sent with `version-unsupported`. */
  readonly versions?: readonly string[];
  /** A human-readable explanation. */
  readonly detail?: string;
}

/**
 * A `ping` requests a `pong` (AEP-0003 §3.5). A `pong` from our server also confirms that the
 * Events before the `ping` are stored.
 */
export interface PingFrame {
  readonly type: 'ping' | 'pong';
  /** Any value, which is echoed in the `pong`. */
  readonly t?: unknown;
}

/** A message about the connection (AEP-0003 §2). */
export type Frame =
  | HelloFrame
  | SubscribeFrame
  /** `withheld` is our extension: text is removed because the subscriber has no token. */
  | { readonly type: 'subscribed'; readonly id: string; readonly withheld?: true }
  | { readonly type: 'unsubscribe' | 'unsubscribed'; readonly id: string }
  /** Our extension: the subscription has received everything up to this point in the log. */
  | { readonly type: 'aepkit-cursor'; readonly sub: string; readonly cursor: string }
  | RosterFrame
  | ErrorFrame
  /** Events after a requested position are missing (AEP-0003 §5). */
  | {
      readonly type: 'replay-exhausted';
      readonly sub: string;
      readonly session: string;
      readonly earliest: Pick<Position, 'epoch' | 'seq'>;
    }
  /**
   * Announces the end of the connection (AEP-0003 §3.5). We always send `delivered`, but never read
   * it.
   */
  | {
      readonly type: 'closing';
      readonly reason?: string;
      readonly delivered?: readonly DeliveredPosition[];
    }
  | PingFrame;

/**
 * Returns the JSON text of a frame. Omits members that are `undefined`. Integers in `bigint`s keep
 * all digits.
 *
 * @example
 * ```ts
 * encodeFrame({ type: 'subscribed', id: 's' })   // {"type":"subscribed","id":"s"}
 * ```
 */
export function encodeFrame(frame: Frame): string {
  return exactJson(frame);
}

/** The lookbehind tries each run of zeros only once, which keeps the search linear. */
const MANY_TRAILING_ZEROS = /(?<!0)0{24,}$/;

/**
 * Returns the JSON text of a value from `parseJson` with `bigints: true`. All numbers keep their
 * value, including large integers and -0. Members that are `undefined` are omitted.
 */
export function exactJson(value: unknown): string {
  if (typeof value === 'function' || typeof value === 'symbol') {
    throw new TypeError(`a ${typeof value} cannot be written as JSON`);
  }
  // `parseJson` reads `1e300` as a bigint of 301 digits. Write many trailing zeros as an exponent,
  // so that the text stays short.
  if (typeof value === 'bigint') {
    return String(value).replace(MANY_TRAILING_ZEROS, (zeros) => `e${zeros.length}`);
  }
  if (typeof value !== 'object' || value === null) {
    return Object.is(value, -0) ? '-0' : JSON.stringify(value ?? null);
  }
  if (Array.isArray(value)) return `[${value.map(exactJson).join(',')}]`;
  const members = Object.entries(defined(value)).map(
    ([name, member]) => `${JSON.stringify(name)}:${exactJson(member)}`,
  );
  return `{${members.join(',')}}`;
}
