import { APPLICATION_CODE, type ApplicationCode, ERROR_CODE, LEVEL } from './codes.js';
import { type DataFrame, type ErrorFrame } from './frames.js';

/** The pattern that is registered at a path, or `undefined` for nothing. */
export type Registration = 'puller' | 'subscriber' | 'acceptor' | 'queue' | 'replier' | 'publisher' | undefined;

/** How a transfer arrived: over a one-way stream, as an exchange, or over a local connection, which can be both. */
export type TransferKind = 'uni' | 'bidi' | 'local';

/** Decision of the acceptor about the peer. `hidden`: the peer must not learn that the path exists. */
export type Authorization = 'allowed' | 'rejected' | 'hidden';

/** Options of {@link dispatch}. */
export interface DispatchOptions {
  /** Whether the queue is full. Default: false. */
  readonly queueFull?: boolean | undefined;
  /** Decision of the acceptor, based on the verified identity and the path. Default: `allowed`. */
  readonly authorization?: Authorization | undefined;
}

/** Action for a transfer. It never affects the connection. */
export type Dispatch =
  /** Pass it on. `confirm` is the reply, followed by FIN, after a queue has stored the message of an exchange. */
  | { readonly action: 'accept'; readonly answers: boolean; readonly confirm?: DataFrame }
  /**
   * `stop` is the code for `STOP_SENDING`, if the transport has one. `reply` is the frame to send on the reply half, followed by FIN.
   * `code` is the reason for statistics.
   */
  | { readonly action: 'reject'; readonly code: ApplicationCode; readonly stop?: ApplicationCode; readonly reply?: ErrorFrame };

type Rejection = 'rejected' | 'unsupported' | 'unknownEndpoint';

const TRANSFERS: readonly TransferKind[] = ['uni', 'bidi', 'local'];
const AUTHORIZATIONS: readonly Authorization[] = ['allowed', 'rejected', 'hidden'];

/** Transfers that each registration accepts. */
const SERVES: Readonly<Record<NonNullable<Registration>, readonly TransferKind[]>> = {
  puller: ['uni', 'local'],
  subscriber: ['uni', 'local'],
  acceptor: TRANSFERS,
  queue: TRANSFERS,
  replier: ['bidi', 'local'],
  publisher: [],
};

/**
 * Decides what to do with a transfer (weida §9.4; §2.1 for local transports). On a local connection, the path determines whether an answer is
 * expected.
 *
 * @throws `TypeError` for an unknown transfer, registration or authorization, so that a typing error never grants access
 */
export function dispatch(transfer: TransferKind, registration: Registration, options: DispatchOptions = {}): Dispatch {
  if (!TRANSFERS.includes(transfer)) throw new TypeError('unknown kind of transfer');
  if (options.authorization !== undefined && !AUTHORIZATIONS.includes(options.authorization)) throw new TypeError('unknown authorization');
  if (registration !== undefined && !Object.hasOwn(SERVES, registration)) throw new TypeError('unknown registration');
  // A hidden path must look exactly like one that does not exist.
  if (registration === undefined || options.authorization === 'hidden') return reject(transfer, undefined, 'unknownEndpoint');
  if (!SERVES[registration].includes(transfer)) return reject(transfer, registration, 'unsupported');
  const answers = transfer !== 'uni' && SERVES[registration].includes('bidi');
  if (options.authorization === 'rejected') return reject(transfer, registration, 'rejected');
  if (registration !== 'queue') return { action: 'accept', answers };
  if (options.queueFull === true) return reject(transfer, registration, 'rejected');
  return answers ? { action: 'accept', answers, confirm: { kind: 'DATA', achieved: LEVEL.accepted } } : { action: 'accept', answers };
}

function reject(transfer: TransferKind, registration: Registration, rejection: Rejection): Dispatch {
  const code = APPLICATION_CODE[rejection];
  const reply: ErrorFrame = { kind: 'ERROR', code: ERROR_CODE[rejection] };
  if (transfer === 'uni') return { action: 'reject', code, stop: code };
  // Local connections have no code for stopping a transfer, and one-way paths cannot answer (OPEN-27).
  if (transfer === 'local') return registration === undefined || SERVES[registration].includes('bidi') ? { action: 'reject', code, reply } : { action: 'reject', code };
  return rejection === 'rejected' ? { action: 'reject', code, reply } : { action: 'reject', code, stop: code, reply };
}

/** The reply for an exchange that was accepted but dropped without an answer, followed by FIN (weida §9.4). */
export const NO_REPLY: ErrorFrame = Object.freeze({ kind: 'ERROR', code: ERROR_CODE.noReply });
