import { CodedError, errorMessage } from '@aepkit/utils';
import {
  APPLICATION_CODE,
  ERROR_CODE,
  type Uint,
  WeidaDecodeError,
  WeidaEncodeError,
} from '@aepkit/weida-codec';

/**
 * Why an operation failed. A socket can't carry the reason for a close, so its other side sees
 * `connection-lost`.
 *
 * - `unknown-endpoint`, `unsupported`: the path does not exist, or serves another pattern.
 * - `rejected`: the caller has no permission, the queue is full, or the handler rejected the
 *   request.
 * - `no-reply`, `internal`: the handler returned `undefined`, or threw.
 * - `canceled`, `timeout`: one side gave up, or the call timed out.
 * - `connection-lost`, `shutdown`, `restarting`: the connection broke, or was closed.
 * - `negotiation-failed`, `protocol-violation`, `limit-exceeded`: the sides did not agree, or one
 *   broke a rule or a limit.
 * - `untrusted`: one side doesn't trust the other's key.
 * - `unreachable`, `unavailable`: no server is listening, or the address cannot be used.
 * - `too-large`, `invalid-payload`, `invalid-argument`: a payload is too large or not JSON, or an
 *   argument is wrong.
 */
export type WeidaErrorCode = keyof typeof MESSAGES;

/** The default message of each code. */
const MESSAGES = {
  // Defined by the protocol (weida §6.3, §7).
  internal: 'the peer had an internal error. Check its log',
  'protocol-violation': 'protocol violation. Check that both sides speak weida 0',
  canceled: 'the transfer was canceled',
  'negotiation-failed': 'negotiation failed. Check that both sides speak weida 0',
  'limit-exceeded': 'a limit was exceeded. Send less at a time',
  shutdown: 'the connection was closed. Connect again',
  rejected: 'the other side rejected the message. Check your permission, or try later',
  'unknown-endpoint': 'the server has nothing at this path. Check the path',
  unsupported:
    'this path serves another pattern. Check whether it takes requests, pushes or subscribers',
  restarting: 'the server is restarting. Try again',
  'no-reply': 'the server accepted the request but sent no reply. Check its handler',

  // Local errors, which have no wire code.
  'connection-lost': 'the connection ended early. Check that the peer is still running',
  unreachable: 'no server is listening at this address. Start it, or check the address',
  untrusted: "one side does not trust the other's key. Check the fingerprints",
  unavailable: 'this address cannot be used here. Choose another one',
  timeout: 'the transfer made no progress. Check the other side, or raise idleTimeoutMs',
  'too-large': 'the payload is too large. Send less, or raise the limit',
  'invalid-payload': 'the payload must be JSON',
  'invalid-argument': 'an argument is invalid',
};

/**
 * Thrown when a weida operation fails. To reject a request, throw
 * `new WeidaError('rejected', reason)` from its handler.
 */
export class WeidaError extends CodedError<WeidaErrorCode> {
  override readonly name = 'WeidaError';
  /** The numeric code sent by the peer, if any. */
  readonly wireCode: Uint | undefined;
  /**
   * True if the message was sent but no complete reply came. The server may have processed it, so
   * a retry can repeat its effect.
   */
  readonly indeterminate: boolean;

  constructor(
    code: WeidaErrorCode,
    message?: string,
    options: { cause?: unknown; wireCode?: Uint | undefined; indeterminate?: boolean } = {},
  ) {
    super(code, message ?? MESSAGES[code], options);
    this.wireCode = options.wireCode;
    this.indeterminate = options.indeterminate ?? false;
  }
}

/**
 * Streams store just a code where they can, because errors are costly to create and rarely thrown.
 */
export type Failure = WeidaError | WeidaErrorCode;

export const toError = (failure: Failure): WeidaError =>
  typeof failure === 'string' ? new WeidaError(failure) : failure;

/**
 * The protocol has two code spaces: `application` for aborting a stream or connection, and `frame`
 * for ERROR frames.
 */
const WIRE_CODES: Readonly<Record<'application' | 'frame', Readonly<Record<string, number>>>> = {
  application: APPLICATION_CODE,
  frame: ERROR_CODE,
};

/** `no-reply` → `noReply` */
const toCamelCase = (code: WeidaErrorCode): string =>
  code.replace(/-(.)/g, (_, letter: string) => letter.toUpperCase());

/** Errors without a wire code, such as `timeout`, are sent as `canceled`. */
export const toApplicationCode = (error: WeidaError): number =>
  WIRE_CODES.application[toCamelCase(error.code)] ?? APPLICATION_CODE.canceled;

/** Converts a code from the peer. Unknown codes become `internal` (weida §6.3). */
export function fromWire(
  codeSpace: 'application' | 'frame',
  wireCode: Uint,
  message?: string,
): WeidaError {
  const code = (Object.keys(MESSAGES) as WeidaErrorCode[]).find(
    (each) => WIRE_CODES[codeSpace][toCamelCase(each)] === wireCode,
  );
  return new WeidaError(code ?? 'internal', message, { wireCode });
}

/** Wraps a codec or application error. */
export function toWeidaError(cause: unknown): WeidaError {
  if (cause instanceof WeidaError) return cause;
  if (cause instanceof WeidaEncodeError) {
    return new WeidaError('invalid-argument', cause.message, { cause });
  }
  if (cause instanceof WeidaDecodeError) {
    // The only decode error with the scope `stream` is `truncated-header`: the data ended early.
    const code = cause.scope === 'connection' ? 'protocol-violation' : 'connection-lost';
    return new WeidaError(
      code,
      `the other side sent invalid data: ${cause.message}. Check that it speaks weida 0`,
      { cause },
    );
  }
  return new WeidaError('internal', errorMessage(cause), {
    cause,
  });
}

/** Returns a copy of an error that is marked as `indeterminate`. */
export function asIndeterminate(error: unknown): WeidaError {
  const { code, message, cause, wireCode } = toWeidaError(error);
  return new WeidaError(code, message, { cause, wireCode, indeterminate: true });
}

/** A `catch` handler for errors that are reported elsewhere. */
export const noop = (): undefined => undefined;
