// OTLP's two encodings share the same messages. Only ids differ: hex in JSON, bytes in protobuf.
import { isObject } from '@aepkit/utils';
import protobuf from 'protobufjs';

import { checkProtobufParts, parseOtlpJson } from './count-parts.js';
import { OtlpError } from './errors.js';
import { getMessageType, type MessageName } from './schema.js';

export type Encoding = 'protobuf' | 'json';

export const CONTENT_TYPES: Readonly<Record<Encoding, string>> = {
  protobuf: 'application/x-protobuf',
  json: 'application/json',
};

/** Returns the encoding for a `Content-Type` header, if it's supported. */
export function findEncoding(contentType: string | null | undefined): Encoding | undefined {
  const type = contentType?.split(';', 1)[0]?.trim().toLowerCase();
  if (type === CONTENT_TYPES.json) return 'json';
  return type === CONTENT_TYPES.protobuf ? 'protobuf' : undefined;
}

/** The message's ids must come from {@link writeId}. */
export function encodeMessage(
  name: MessageName,
  message: object,
  encoding: Encoding,
): Uint8Array<ArrayBuffer> {
  // A receiver rejects the whole request for half an emoji, which an Event's `data` can contain.
  if (encoding === 'json') return Buffer.from(JSON.stringify(message, repairString));
  const writer = protobuf.Writer.create();
  const writeString = writer.string.bind(writer);
  writer.string = (text) => writeString(text.toWellFormed());
  // The buffer is never a SharedArrayBuffer, which `fetch`'s types need to know.
  return getMessageType(name).encode(message, writer).finish() as Uint8Array<ArrayBuffer>;
}

function repairString(_name: string, value: unknown): unknown {
  return typeof value === 'string' ? value.toWellFormed() : value;
}

/**
 * Decodes a message without validating its fields. Invalid UTF-8 becomes U+FFFD.
 *
 * @throws {@link OtlpError} if the body is malformed or exceeds the limits
 */
export function decodeMessage(name: MessageName, bytes: Uint8Array, encoding: Encoding): unknown {
  try {
    if (encoding === 'json') {
      const text = new TextDecoder().decode(bytes);
      const message = parseOtlpJson(text);
      return /"(?:resource|scope)_spans"/.test(text) ? toCamelCase(message) : message;
    }
    const type = getMessageType(name);
    checkProtobufParts(type, bytes);
    return type.decode(bytes);
  } catch (error) {
    if (error instanceof OtlpError) throw error;
    // Parser errors can quote the body, so don't pass them on.
    throw new OtlpError('invalid-body', `the body is not valid OTLP in ${encoding}`);
  }
}

/** Generic protobuf-to-JSON encoders keep the schema's field names, such as `resource_spans`. */
function toCamelCase(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(toCamelCase);
  if (!isObject(value)) return value;
  const rename = (key: string) => key.replace(/_[a-z]/g, (match) => match.slice(1).toUpperCase());
  return Object.fromEntries(
    Object.entries(value).map(([key, member]) => [rename(key), toCamelCase(member)]),
  );
}

/** Converts a hex id to an encoding's representation. */
export function writeId(id: string | undefined, encoding: Encoding): string | Buffer | undefined {
  return id === undefined || encoding === 'json' ? id : Buffer.from(id, 'hex');
}

/** Converts an id in either encoding to lowercase hex, or an empty string if it's missing. */
export function readId(id: unknown): string {
  // Generic encoders use base64, which is always padded for 8 or 16 bytes and so can't be hex.
  if (typeof id === 'string') {
    return id.endsWith('=') ? Buffer.from(id, 'base64').toString('hex') : id.toLowerCase();
  }
  return id instanceof Uint8Array ? Buffer.from(id).toString('hex') : '';
}
