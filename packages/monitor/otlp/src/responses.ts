import { ignoreErrors, isObject, own, ownString } from '@aepkit/utils';

import { decodeMessage, encodeMessage, type Encoding, findEncoding } from './messages.js';
import { readInteger } from './values.js';

const PARTIAL_SUCCESS_TAG = 0x0a;
/** Members of a JSON response that turn the caller away. */
const REFUSAL = /error|log.?in|sign.?in|redirect|auth/i;

/** Items that a receiver has not taken, and its reason. */
export interface Rejection {
  /** Number of spans or log records, in a response that is a success for the others. */
  readonly rejected: number;
  /** The reason. It can be empty. */
  readonly message: string;
}

/** Returns the body of a response with status 200. A rejection of spans is a partial success. */
export function encodeResponse(encoding: Encoding, rejection?: Rejection): Uint8Array<ArrayBuffer> {
  const partialSuccess = rejection && {
    rejectedSpans: String(rejection.rejected),
    errorMessage: rejection.message,
  };
  return encodeMessage('Response', { partialSuccess }, encoding);
}

/** Returns the body of a response with status 400 or above. */
export function encodeFailure(encoding: Encoding, message: string): Uint8Array<ArrayBuffer> {
  return encodeMessage('Failure', { message }, encoding);
}

/** Reads the body of a response of any status. An unreadable body says nothing. */
export function decodeResponse(bytes: Uint8Array, encoding: Encoding, status: number): Rejection {
  const name = status < 300 ? 'Response' : 'Failure';
  const body = ignoreErrors(() => decodeMessage(name, bytes, encoding));
  const partial = own(body, 'partialSuccess');
  const rejected = readInteger(own(partial, 'rejectedSpans') ?? own(partial, 'rejectedLogRecords'));
  return {
    rejected: Math.max(0, Number(rejected ?? 0)),
    message: ownString(partial, 'errorMessage') ?? ownString(body, 'message') ?? '',
  };
}

/**
 * Returns whether a 2xx response comes from an OTLP receiver, and not from something in
 * front of it, such as a proxy that asks for a login. Besides what OTLP prescribes, it accepts what
 * lax receivers send: a bare `OK`, or JSON that reports no error.
 */
export function isAcknowledgement(
  { status, headers }: Pick<Response, 'status' | 'headers'>,
  bytes: Uint8Array,
): boolean {
  const contentType = headers.get('content-type');
  // A bot check can be an empty 202. OTLP itself only knows 200.
  if (status !== 200 && /html/i.test(contentType ?? '')) return false;
  const text = Buffer.from(bytes).toString().trim();
  if (/^(?:ok|accepted|success)?$/i.test(text)) return true;

  const json = ignoreErrors(() => decodeMessage('Response', bytes, 'json'));
  if (isObject(json)) return !Object.keys(json).some((key) => REFUSAL.test(key) && json[key]);
  // Almost any text passes for unknown fields of protobuf, so the only known one must come first.
  const isProtobuf = contentType === null || findEncoding(contentType) === 'protobuf';
  if (!isProtobuf || bytes[0] !== PARTIAL_SUCCESS_TAG) return false;
  return ignoreErrors(() => decodeMessage('Response', bytes, 'protobuf')) !== undefined;
}
