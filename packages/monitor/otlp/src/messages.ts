// Both encodings of OTLP have the same messages. Only ids differ: hex in JSON, bytes in protobuf.
import { isObject } from '@aepkit/utils';

import { checkProtobufParts, parseOtlpJson } from './count-parts.js';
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

/**
 * Returns a message, whose members are not checked yet. Bytes that are not UTF-8 become U+FFFD.
 * Throws {@link OtlpError}.
 */
export function decodeMessage(name: MessageName, bytes: Uint8Array, encoding: Encoding): unknown {
  try {
    if (encoding === 'json') {
      const text = new TextDecoder().decode(bytes);
      const message = parseOtlpJson(text);
      return /"(?:resource|scope)_spans"/.test(text) ? toCamelCase(message) : message;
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

/** Generic JSON writers of protobuf keep the names of the schema, such as `resource_spans`. */
function toCamelCase(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(toCamelCase);
  if (!isObject(value)) return value;
  const rename = (key: string) => key.replace(/_[a-z]/g, (match) => match.slice(1).toUpperCase());
  return Object.fromEntries(
    Object.entries(value).map(([key, member]) => [rename(key), toCamelCase(member)]),
  );
}

/** Returns a hex id in the form of an encoding. */
export function writeId(id: string | undefined, encoding: Encoding): string | Buffer | undefined {
  return id === undefined || encoding === 'json' ? id : Buffer.from(id, 'hex');
}

/** Returns an id of either encoding as lower-case hex. Empty if there is none. */
export function readId(id: unknown): string {
  // Generic JSON writers use base64. For 8 and 16 bytes it is padded, so it cannot be hex.
  if (typeof id === 'string') {
    return id.endsWith('=') ? Buffer.from(id, 'base64').toString('hex') : id.toLowerCase();
  }
  return id instanceof Uint8Array ? Buffer.from(id).toString('hex') : '';
}
