// Both encodings of OTLP have the same messages. Only ids differ: hex in JSON, bytes in protobuf.
import { decodeUtf8 } from '@aepkit/envelope';

import { checkJsonParts, checkProtobufParts } from './count-parts.js';
import { OtlpError } from './errors.js';
import { findType, type MessageName } from './schema.js';

/** An encoding of OTLP over HTTP. */
export type Encoding = 'protobuf' | 'json';

/** The media type of each encoding. */
export const CONTENT_TYPES: Readonly<Record<Encoding, string>> = {
  protobuf: 'application/x-protobuf',
  json: 'application/json',
};

/** Returns the encoding that a `Content-Type` header names, or undefined. */
export function findEncoding(contentType: string | null | undefined): Encoding | undefined {
  const type = contentType?.split(';', 1)[0]?.trim().toLowerCase();
  if (type === CONTENT_TYPES.json) return 'json';
  return type === CONTENT_TYPES.protobuf ? 'protobuf' : undefined;
}

/** Returns the bytes of a message. Its ids have to come from {@link writeId}. */
export function encodeMessage(
  name: MessageName,
  message: object,
  encoding: Encoding,
): Uint8Array<ArrayBuffer> {
  if (encoding === 'json') return Buffer.from(JSON.stringify(message));
  // Its buffer is never shared, which `fetch` needs to know.
  return findType(name).encode(message).finish() as Uint8Array<ArrayBuffer>;
}

/** Returns a message, whose members are not checked yet. Throws {@link OtlpError}. */
export function decodeMessage(name: MessageName, bytes: Uint8Array, encoding: Encoding): unknown {
  try {
    if (encoding === 'json') {
      const text = decodeUtf8(bytes);
      checkJsonParts(text);
      return JSON.parse(text);
    }
    const type = findType(name);
    checkProtobufParts(type, bytes);
    return type.decode(bytes);
  } catch (error) {
    if (error instanceof OtlpError) throw error;
    // The error of a parser can quote the body.
    throw new OtlpError('invalid-body', `the body is not valid OTLP in ${encoding}`);
  }
}

/** Returns a hex id in the form of an encoding. */
export function writeId(id: string | undefined, encoding: Encoding): string | Buffer | undefined {
  return id === undefined || encoding === 'json' ? id : Buffer.from(id, 'hex');
}

/** Returns an id of either encoding as lower-case hex. Empty if there is none. */
export function readId(id: unknown): string {
  if (typeof id === 'string') return id.toLowerCase();
  return id instanceof Uint8Array ? Buffer.from(id).toString('hex') : '';
}
