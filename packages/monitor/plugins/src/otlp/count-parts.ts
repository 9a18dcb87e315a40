// An empty span is two bytes on the wire but hundreds once decoded, so we count a body's parts
// before allocating anything for them.
import {
  countJsonValues,
  JsonLimitError,
  type JsonValue,
  parseJsonQuotingLongIds,
} from '@aepkit/utils';
import protobuf from 'protobufjs';

import { OtlpError } from './errors.js';

/** Enough for a typical batch of 512 spans with 128 attributes each. */
const MAX_MESSAGES = 200_000;
/** JSON has no schema, so all of its values are counted. */
const MAX_JSON_VALUES = 2 * MAX_MESSAGES;
/** Matches protobufjs's limit, and also bounds recursion in code that reads the result. */
const MAX_DEPTH = 100;
const LENGTH_DELIMITED = 2;

/**
 * @throws {@link OtlpError} if the body exceeds the limits
 * @throws Error if it's malformed
 */
export function checkProtobufParts(type: protobuf.Type, bytes: Uint8Array): void {
  const reader = protobuf.Reader.create(bytes);
  let parts = 0;

  function walk({ fieldsById }: protobuf.Type, end: number, depth: number): void {
    if (depth > MAX_DEPTH) throw tooDeep();
    while (reader.pos < end) {
      const tag = reader.uint32();
      const wireType = tag & 0b111;
      const field = fieldsById[tag >>> 3];
      const nested = field?.resolvedType;
      const isMessage = nested instanceof protobuf.Type && wireType === LENGTH_DELIMITED;
      // A decoder may keep a copy of each unknown field.
      if (isMessage || field === undefined) parts += 1;
      if (parts > MAX_MESSAGES) throw tooManyParts();

      if (isMessage) {
        const length = reader.uint32();
        walk(nested, reader.pos + length, depth + 1);
      } else {
        reader.skipType(wireType);
      }
    }
  }

  walk(type, bytes.length, 1);
}

/**
 * @throws {@link OtlpError} if the text exceeds the limits
 * @throws SyntaxError if it isn't JSON
 */
export function parseOtlpJson(text: string): JsonValue {
  try {
    countJsonValues(text, { maxValues: MAX_JSON_VALUES, maxDepth: MAX_DEPTH });
    return parseJsonQuotingLongIds(text);
  } catch (error) {
    if (!(error instanceof JsonLimitError)) throw error;
    throw error.code === 'too-deep' ? tooDeep() : tooManyParts();
  }
}

function tooDeep(): OtlpError {
  return new OtlpError('invalid-body', `the body is nested deeper than ${MAX_DEPTH} levels`);
}

function tooManyParts(): OtlpError {
  const message = 'the body has too many spans and attributes. Send smaller batches';
  return new OtlpError('too-many-parts', message);
}
