// Decides whether the pattern registered at a path accepts an incoming transfer (weida §9.4).
import { APPLICATION_CODE, type ApplicationCode, ERROR_CODE } from './errors.js';
import type { DataFrame, ErrorFrame } from './frames.js';
import { LEVEL } from './reports.js';

/**
 * The pattern that is registered at a path, or `undefined` for nothing.
 *
 * - `puller` and `subscriber` take one-way messages, and `replier` takes requests.
 * - `acceptor` takes both. So does `queue`, which stores them for consumers.
 * - `publisher` only sends.
 */
export type Registration =
  'puller' | 'subscriber' | 'acceptor' | 'queue' | 'replier' | 'publisher' | undefined;

/**
 * How a transfer arrived. Over QUIC, `uni` is a one-way message and `bidi` is a request. A `local`
 * connection can be either.
 */
export type TransferKind = 'uni' | 'bidi' | 'local';

/**
 * The application's decision about the peer. `hidden`: the peer must not learn that the path
 * exists.
 */
export type Authorization = 'allowed' | 'rejected' | 'hidden';

export interface DispatchOptions {
  /**
   * Whether the queue is full.
   *
   * @defaultValue false
   */
  readonly queueFull?: boolean | undefined;
  /**
   * The application's decision, based on the verified identity and the path.
   *
   * @defaultValue `allowed`
   */
  readonly authorization?: Authorization | undefined;
}

/** Action for a transfer. It never affects the connection. */
export type Dispatch =
  /**
   * Pass it to the pattern. `confirm` is the whole reply that a queue sends after it has stored the
   * message.
   */
  | { readonly action: 'accept'; readonly expectsReply: boolean; readonly confirm?: DataFrame }
  /**
   * If `stop` is set, ask the sender to stop with this code (`STOP_SENDING` in QUIC). If `reply` is
   * set, send it and end the stream. `code` is the reason for statistics.
   */
  | {
      readonly action: 'reject';
      readonly code: ApplicationCode;
      readonly stop?: ApplicationCode;
      readonly reply?: ErrorFrame;
    };

type Rejection = 'rejected' | 'unsupported' | 'unknownEndpoint';

const TRANSFERS: readonly TransferKind[] = ['uni', 'bidi', 'local'];

const SERVES: Readonly<Record<NonNullable<Registration>, readonly TransferKind[]>> = {
  puller: ['uni', 'local'],
  subscriber: ['uni', 'local'],
  acceptor: TRANSFERS,
  queue: TRANSFERS,
  replier: ['bidi', 'local'],
  publisher: [],
};

/**
 * Decides what to do with a transfer (weida §9.4; §2.1 for local transports). On a local
 * connection, the path determines whether a reply is expected.
 *
 * @throws `TypeError` for an unknown transfer, registration or authorization, so that a typing
 *   error never grants access
 */
export function dispatch(
  transfer: TransferKind,
  registration: Registration,
  options: DispatchOptions = {},
): Dispatch {
  if (!TRANSFERS.includes(transfer)) throw new TypeError('transfer must be uni, bidi or local');
  if (![undefined, 'allowed', 'rejected', 'hidden'].includes(options.authorization)) {
    throw new TypeError('authorization must be allowed, rejected or hidden');
  }
  if (registration !== undefined && !Object.hasOwn(SERVES, registration)) {
    throw new TypeError(`registration must be one of ${Object.keys(SERVES).join(', ')}`);
  }
  // A hidden path must look exactly like one that does not exist.
  if (registration === undefined || options.authorization === 'hidden') {
    return reject(transfer, undefined, 'unknownEndpoint');
  }
  if (!SERVES[registration].includes(transfer)) {
    return reject(transfer, registration, 'unsupported');
  }
  const isQueue = registration === 'queue';
  if (options.authorization === 'rejected' || (isQueue && options.queueFull === true)) {
    return reject(transfer, registration, 'rejected');
  }
  // A pattern that takes requests answers every local transfer, because it cannot tell them from
  // one-way messages.
  const accepted = {
    action: 'accept',
    expectsReply: transfer !== 'uni' && SERVES[registration].includes('bidi'),
  } as const;
  return isQueue && accepted.expectsReply
    ? { ...accepted, confirm: { kind: 'DATA', achieved: LEVEL.accepted } }
    : accepted;
}

function reject(
  transfer: TransferKind,
  registration: Registration,
  rejection: Rejection,
): Dispatch {
  const code = APPLICATION_CODE[rejection];
  const reply: ErrorFrame = { kind: 'ERROR', code: ERROR_CODE[rejection] };
  if (transfer === 'uni') return { action: 'reject', code, stop: code };
  // weida §9.4 adds a stop for a wrong path or pattern. An unauthorized request only gets the
  // ERROR.
  if (transfer === 'bidi' && rejection !== 'rejected') {
    return { action: 'reject', code, stop: code, reply };
  }
  // A local connection cannot carry a stop code. If the path is also one-way, it writes no ERROR
  // either, so the sender gets no code (OPEN-27).
  const isOneWayPath = registration !== undefined && !SERVES[registration].includes('bidi');
  return isOneWayPath ? { action: 'reject', code } : { action: 'reject', code, reply };
}

/** The reply to a request that the application accepted but did not answer (weida §9.4). */
export const NO_REPLY: ErrorFrame = Object.freeze({ kind: 'ERROR', code: ERROR_CODE.noReply });
