import { APPLICATION_CODE, type ApplicationCode, ERROR_CODE, LEVEL } from './codes.js';
import { type DataFrame, type ErrorFrame, type Frame } from './frames.js';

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
const SERVES: Readonly<Record<NonNullable<Registration>, { readonly oneWay: boolean; readonly exchange: boolean }>> = {
  puller: { oneWay: true, exchange: false },
  subscriber: { oneWay: true, exchange: false },
  acceptor: { oneWay: true, exchange: true },
  queue: { oneWay: true, exchange: true },
  replier: { oneWay: false, exchange: true },
  publisher: { oneWay: false, exchange: false },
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
  const serves = SERVES[registration];
  const answers = transfer === 'local' ? serves.exchange : transfer === 'bidi';
  const served = transfer === 'uni' ? serves.oneWay : transfer === 'bidi' ? serves.exchange : serves.oneWay || serves.exchange;
  if (!served) return reject(transfer, registration, 'unsupported');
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
  if (transfer === 'local') return registration === undefined || SERVES[registration].exchange ? { action: 'reject', code, reply } : { action: 'reject', code };
  return rejection === 'rejected' ? { action: 'reject', code, reply } : { action: 'reject', code, stop: code, reply };
}

/** State of an exchange, as seen by the requester. */
export type ExchangeOutcome =
  /** `received` means that the transport of the peer has the whole request. The application may still reject it. */
  | { readonly state: 'open'; readonly received: boolean }
  | { readonly state: 'replied'; readonly reply: DataFrame }
  /** `error` is a name of {@link ERROR_CODE}, or `unknown`. */
  | { readonly state: 'failed'; readonly error: keyof typeof ERROR_CODE | 'unknown'; readonly frame: ErrorFrame };

/**
 * Returns the state of an exchange (weida §6.3, §9.1, §9.2). Every ERROR means failure, even after a receipt. The message of an ERROR is only for
 * people.
 *
 * @param frame the frame on the reply half, if there is one
 * @param receipt whether the whole request was acknowledged
 */
export function exchangeOutcome(frame: Frame | undefined, receipt = false): ExchangeOutcome {
  if (frame?.kind === 'DATA') return { state: 'replied', reply: frame };
  if (frame?.kind !== 'ERROR') return { state: 'open', received: receipt };
  const name = (Object.keys(ERROR_CODE) as (keyof typeof ERROR_CODE)[]).find((key) => ERROR_CODE[key] === frame.code);
  return { state: 'failed', error: name ?? 'unknown', frame };
}

/** The reply for an exchange that was accepted but dropped without an answer, followed by FIN (weida §9.4). */
export const NO_REPLY: ErrorFrame = Object.freeze({ kind: 'ERROR', code: ERROR_CODE.noReply });
