import { ignoreErrors, own, ownString } from '@aepkit/utils';

import { decodeMessage, encodeMessage, type Encoding } from './messages.js';
import { readInteger } from './values.js';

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
