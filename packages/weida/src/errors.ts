import { APPLICATION_CODE, ERROR_CODE, type Uint, WeidaDecodeError, WeidaEncodeError } from '@aepkit/weida-codec';

/** Why an operation failed. The README explains each code. The first eleven are codes of the protocol (weida §6.3, §7). */
export type WeidaErrorCode =
  | 'internal'
  | 'protocol-violation'
  | 'canceled'
  | 'negotiation-failed'
  | 'limit-exceeded'
  | 'shutdown'
  | 'rejected'
  | 'unknown-endpoint'
  | 'unsupported'
  | 'restarting'
  | 'no-reply'
  | 'connection-lost'
  | 'unreachable'
  | 'unavailable'
  | 'timeout'
  | 'too-large'
  | 'invalid-payload'
  | 'invalid-argument';

/** The default message of each code, its number in a close, reset or stop, and its number in an ERROR frame. */
const CODES: Readonly<Record<WeidaErrorCode, { readonly message: string; readonly application?: number; readonly frame?: number }>> = {
  internal: { message: 'the other side failed. Look at its log', application: APPLICATION_CODE.internal, frame: ERROR_CODE.internal },
  'protocol-violation': { message: 'one side broke the protocol. Check that both speak weida 0', application: APPLICATION_CODE.protocolViolation },
  canceled: { message: 'the transfer was canceled', application: APPLICATION_CODE.canceled },
  'negotiation-failed': { message: 'the two sides did not agree. Check that both speak weida 0', application: APPLICATION_CODE.negotiationFailed },
  'limit-exceeded': { message: 'a limit was exceeded. Send less at a time', application: APPLICATION_CODE.limitExceeded },
  shutdown: { message: 'the connection was closed. Connect again', application: APPLICATION_CODE.shutdown },
  rejected: { message: 'the other side rejected the message. Check your permission, or try later', application: APPLICATION_CODE.rejected, frame: ERROR_CODE.rejected },
  'unknown-endpoint': { message: 'the server has nothing at this path. Check the path', application: APPLICATION_CODE.unknownEndpoint, frame: ERROR_CODE.unknownEndpoint },
  unsupported: { message: 'this path serves another pattern. Check whether it takes requests, pushes or subscribers', application: APPLICATION_CODE.unsupported, frame: ERROR_CODE.unsupported },
  restarting: { message: 'the server restarts. Try again', application: APPLICATION_CODE.restarting },
  'no-reply': { message: 'the server took the request but sent no reply. Check its handler', frame: ERROR_CODE.noReply },
  'connection-lost': { message: 'the connection ended early. Check that the other side still runs' },
  unreachable: { message: 'no server listens at this address. Start it, or check the address' },
  unavailable: { message: 'this address cannot be used here. Choose another one' },
  timeout: { message: 'the transfer made no progress. Check the other side, or raise idleTimeoutMs' },
  'too-large': { message: 'the payload is too large. Send less, or raise the limit' },
  'invalid-payload': { message: 'the payload must be JSON' },
  'invalid-argument': { message: 'an argument is invalid' },
};

/** The error of this package. A handler can throw `new WeidaError('rejected', reason)` to reject a request. */
export class WeidaError extends Error {
  override readonly name = 'WeidaError';
  readonly code: WeidaErrorCode;
  /** The number that the other side sent in an ERROR frame, a reset, a stop or a close. */
  readonly wireCode: Uint | undefined;
  /** True if the message was sent but no complete answer came. The server may have processed it, so a retry can repeat its effect. */
  readonly indeterminate: boolean;

  constructor(code: WeidaErrorCode, message?: string, options: { cause?: unknown; wireCode?: Uint | undefined; indeterminate?: boolean } = {}) {
    super(message ?? CODES[code].message, options);
    this.code = code;
    this.wireCode = options.wireCode;
    this.indeterminate = options.indeterminate ?? false;
  }
}

/** An error, or only its code. The end of a stream is rarely reported, and creating an error takes time. */
export type Failure = WeidaError | WeidaErrorCode;

/** Returns the error of a failure. */
export const errorOf = (failure: Failure): WeidaError => (typeof failure === 'string' ? new WeidaError(failure) : failure);

/** Returns the number that stands for an error in a close, reset or stop. */
export const applicationCodeOf = (error: WeidaError): number => CODES[error.code].application ?? APPLICATION_CODE.canceled;

/** Creates the error for a number from the other side. An unknown number is a general failure (weida §6.3). */
export function fromWire(space: 'application' | 'frame', wireCode: Uint, message?: string): WeidaError {
  const code = (Object.keys(CODES) as WeidaErrorCode[]).find((each) => CODES[each][space] === wireCode);
  return new WeidaError(code ?? 'internal', message, { wireCode });
}

/** Converts an error of the codec or the application. */
export function toWeidaError(cause: unknown): WeidaError {
  if (cause instanceof WeidaError) return cause;
  if (cause instanceof WeidaEncodeError) return new WeidaError('invalid-argument', cause.message, { cause });
  if (cause instanceof WeidaDecodeError) {
    return new WeidaError(cause.scope === 'connection' ? 'protocol-violation' : 'connection-lost', `the other side sent invalid data: ${cause.message}`, { cause });
  }
  return new WeidaError('internal', cause instanceof Error ? cause.message : String(cause), { cause });
}

/** Returns a copy of an error that is marked as `indeterminate`. */
export function asIndeterminate(error: unknown): WeidaError {
  const { code, message, cause, wireCode } = toWeidaError(error);
  return new WeidaError(code, message, { cause, wireCode, indeterminate: true });
}

/** Handles a rejection that is reported in another place. */
export const ignoreError = (): undefined => undefined;
