// OTLP wraps each value in an object that names its type (AEP-0005 summary §3e).
import type { JsonObject, JsonValue } from '@aepkit/envelope';
import {
  elementsOf,
  isObject,
  losesDigits,
  own,
  ownString,
  stringifyExactJson,
} from '@aepkit/utils';

export const NANOS_PER_MS = 1_000_000n;

/** Receivers allow 100 levels, and each level of an object encodes to as many as four. */
const MAX_DEPTH = 20;
const INT64_LIMIT = 2 ** 63;

/** Encodes attributes as a `KeyValue` list. */
export function writeAttributes(attributes: JsonObject, depth = 0): object[] {
  return Object.entries(attributes).map(([key, value]) => ({
    key,
    value: writeValue(value, depth),
  }));
}

/** Encodes an `AnyValue`. Anything nested too deeply becomes a JSON string. */
export function writeValue(value: JsonValue | bigint | undefined, depth = 0): object {
  if (value === null || value === undefined) return {};
  if (typeof value === 'string') return { stringValue: value };
  if (typeof value === 'boolean') return { boolValue: value };
  if (typeof value === 'number') {
    const isInteger = Number.isInteger(value) && Math.abs(value) < INT64_LIMIT;
    return isInteger ? { intValue: String(value) } : { doubleValue: value };
  }
  if (typeof value === 'bigint') {
    const fits = BigInt.asIntN(64, value) === value;
    return fits ? { intValue: String(value) } : { stringValue: String(value) };
  }
  if (depth >= MAX_DEPTH) return { stringValue: stringifyExactJson(value) };
  if (isObject(value)) return { kvlistValue: { values: writeAttributes(value, depth + 1) } };
  return { arrayValue: { values: value.map((item) => writeValue(item, depth + 1)) } };
}

/** Decodes a `KeyValue` list, treating anything else as empty. */
export function readAttributes(list: unknown): JsonObject {
  // `fromEntries` defines members. Assigning would let the key `__proto__` set the prototype.
  return Object.fromEntries(
    elementsOf(list).map((pair) => [ownString(pair, 'key') ?? '', readValue(own(pair, 'value'))]),
  );
}

function readValue(anyValue: unknown): JsonValue {
  const string = own(anyValue, 'stringValue');
  if (typeof string === 'string') return string.toWellFormed();
  const boolean = own(anyValue, 'boolValue');
  if (typeof boolean === 'boolean') return boolean;
  const double = own(anyValue, 'doubleValue');
  if (typeof double === 'number') return Number.isFinite(double) ? double : null;
  // Parsing has quoted a double that was written as a long integer.
  const integer = readInteger(own(anyValue, 'intValue') ?? double);
  if (integer !== undefined) {
    // Like a hook's long id, it becomes a string.
    return losesDigits(String(integer)) ? String(integer) : Number(integer);
  }

  const array = own(anyValue, 'arrayValue');
  if (isObject(array)) return elementsOf(own(array, 'values')).map(readValue);
  const object = own(anyValue, 'kvlistValue');
  return isObject(object) ? readAttributes(own(object, 'values')) : null;
}

/** Decodes a 64-bit integer: a string or number in JSON, or two halves from protobufjs. */
export function readInteger(value: unknown): bigint | undefined {
  if (typeof value === 'number') return Number.isInteger(value) ? BigInt(value) : undefined;
  if (typeof value === 'string') return /^-?\d{1,20}$/.test(value) ? BigInt(value) : undefined;

  const low = readHalf(own(value, 'low'));
  const high = readHalf(own(value, 'high'));
  if (low === undefined || high === undefined) return undefined;
  return (BigInt(high) << 32n) + BigInt(low >>> 0);
}

function readHalf(value: unknown): number | undefined {
  return typeof value === 'number' && Number.isInteger(value) ? value : undefined;
}
