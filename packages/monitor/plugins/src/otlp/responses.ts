import { ignoreErrors, isObject, own, ownString } from '@aepkit/utils';

import { decodeMessage, encodeMessage, type Encoding, findEncoding } from './messages.js';
import { readInteger } from './values.js';

const PARTIAL_SUCCESS_TAG = 0x0a;
/** JSON fields that suggest the request was refused. */
const REFUSAL = /error|log.?in|sign.?in|redirect|auth/i;

/** What a receiver rejected, and why. */
export interface Rejection {
  /** How many spans or log records were rejected from an otherwise successful request. */
  readonly rejected: number;
  /** The reason, which may be empty. */
  readonly message: string;
}

/** Encodes a 200 response, as a partial success if there's a rejection. */
export function encodeResponse(encoding: Encoding, rejection?: Rejection): Uint8Array<ArrayBuffer> {
  const partialSuccess = rejection && {
    rejectedSpans: String(rejection.rejected),
    errorMessage: rejection.message,
  };
  return encodeMessage('Response', { partialSuccess }, encoding);
}

/** Encodes a 4xx or 5xx response. */
export function encodeFailure(encoding: Encoding, message: string): Uint8Array<ArrayBuffer> {
  return encodeMessage('Failure', { message }, encoding);
}

/** Decodes a response with any status. An unreadable body is treated as empty. */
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
 * Returns whether a 2xx response really came from an OTLP receiver, rather than something like a
 * proxy's login page. Besides proper OTLP, it accepts what lax receivers send: a bare `OK`, or JSON
 * that reports no error.
 */
export function isAcknowledgement(
  { status, headers }: Pick<Response, 'status' | 'headers'>,
  bytes: Uint8Array,
): boolean {
  const contentType = headers.get('content-type');
  // A bot challenge can be an empty 202, whereas OTLP only uses 200.
  if (status !== 200 && /html/i.test(contentType ?? '')) return false;
  const text = Buffer.from(bytes).toString().trim();
  if (/^(?:ok|accepted|success)?$/i.test(text)) return true;

  const json = ignoreErrors(() => decodeMessage('Response', bytes, 'json'));
  if (isObject(json)) return !Object.keys(json).some((key) => REFUSAL.test(key) && json[key]);
  // Almost any text parses as unknown protobuf fields, so require the one known field first.
  const isProtobuf = contentType === null || findEncoding(contentType) === 'protobuf';
  if (!isProtobuf || bytes[0] !== PARTIAL_SUCCESS_TAG) return false;
  return ignoreErrors(() => decodeMessage('Response', bytes, 'protobuf')) !== undefined;
}
