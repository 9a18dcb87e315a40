// Decides whether the pattern registered at a path accepts an incoming transfer (weida §9.4).
import {
  APPLICATION_CODE,
  type ApplicationCode,
  ERROR_CODE,
  type ErrorFrame,
} from '@aepkit/weida-codec';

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

/** What to do with a transfer. A rejection never affects the connection. */
export type Dispatch =
  | { readonly action: 'accept' }
  /**
   * If `stop` is set, ask the sender to stop with this code (`STOP_SENDING` in QUIC). If `reply` is
   * set, send it and end the stream. `code` is the reason, even if neither is sent.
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

export function dispatch(
  transfer: TransferKind,
  registration: Registration,
  authorization: Authorization = 'allowed',
): Dispatch {
  // A hidden path must look exactly like one that does not exist.
  if (registration === undefined || authorization === 'hidden') {
    return reject(transfer, undefined, 'unknownEndpoint');
  }
  if (!SERVES[registration].includes(transfer)) {
    return reject(transfer, registration, 'unsupported');
  }
  if (authorization !== 'allowed') return reject(transfer, registration, 'rejected');
  return { action: 'accept' };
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
  // either, so the sender gets no code (NOTE-27).
  const isOneWayPath = registration !== undefined && !SERVES[registration].includes('bidi');
  return isOneWayPath ? { action: 'reject', code } : { action: 'reject', code, reply };
}

/** The reply to a request that the application accepted but did not answer (weida §9.4). */
export const NO_REPLY: ErrorFrame = Object.freeze({ kind: 'ERROR', code: ERROR_CODE.noReply });
