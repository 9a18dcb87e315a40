import { isDeepStrictEqual } from 'node:util';

import { elementsOf, isObject, own, ownString } from '@aepkit/utils';

import { STATUS_ERROR } from './encode.js';
import { OtlpError } from './errors.js';
import { decodeMessage, type Encoding, readId } from './messages.js';
import { isValidId, type Span } from './span.js';
import { NANOS_PER_MS, readAttributes, readInteger } from './values.js';

/** The span flags `CONTEXT_HAS_IS_REMOTE` and `CONTEXT_IS_REMOTE`. */
const HAS_IS_REMOTE = 0x100;
const IS_REMOTE = 0x200;
const MAX_NANOS = 2n ** 63n;

export interface DecodedTraces {
  readonly spans: readonly Span[];
  /** How many spans were dropped for an invalid id or time. */
  readonly rejected: number;
}

/**
 * Decodes the body of `POST /v1/traces`.
 *
 * @throws {@link OtlpError} if it's malformed, or exceeds 200,000 messages or 100 levels
 */
export function decodeTraces(bytes: Uint8Array, encoding: Encoding): DecodedTraces {
  const message = decodeMessage('Traces', bytes, encoding);
  // OTLP lets receivers skip unknown fields, but a request with nothing else must be a mistake.
  const isEmpty = encoding === 'json' ? isDeepStrictEqual(message, {}) : bytes.length === 0;
  const rawList = own(message, 'resourceSpans');
  const hasList = encoding === 'json' ? rawList !== undefined : elementsOf(rawList).length > 0;
  if (!isEmpty && !hasList) throw missingListError('resourceSpans');

  const spans: Span[] = [];
  let rejected = 0;
  for (const resourceSpans of readList(message, 'resourceSpans')) {
    const resource = readAttributes(own(own(resourceSpans, 'resource'), 'attributes'));
    for (const scopeSpans of readList(resourceSpans, 'scopeSpans')) {
      const scope = ownString(own(scopeSpans, 'scope'), 'name') ?? '';
      for (const value of readList(scopeSpans, 'spans')) {
        const span = toSpan(value, { resource, scope });
        if (span === undefined) rejected += 1;
        else spans.push(span);
      }
    }
  }
  return { spans, rejected };
}

/** Treating a malformed or misnamed list as empty would silently lose its spans. */
function readList(message: unknown, name: string): readonly unknown[] {
  if (!isObject(message)) throw missingListError(name);
  const hasAnyList = Object.values(message).some((member) => elementsOf(member).length > 0);
  const list = own(message, name) ?? (hasAnyList ? undefined : []);
  if (!Array.isArray(list)) throw missingListError(name);
  return list;
}

function missingListError(name: string): OtlpError {
  return new OtlpError('invalid-body', `expected an object with a ${name} array`);
}

function toSpan(value: unknown, origin: Pick<Span, 'resource' | 'scope'>): Span | undefined {
  const traceId = readId(own(value, 'traceId'));
  const spanId = readId(own(value, 'spanId'));
  if (!isValidId(traceId, 32) || !isValidId(spanId, 16)) return undefined;
  const parent = readId(own(value, 'parentSpanId'));
  const isRoot = /^0*$/.test(parent) || parent === spanId;
  if (!isRoot && !isValidId(parent, 16)) return undefined;
  const startMs = readTime(own(value, 'startTimeUnixNano'));
  const endMs = readTime(own(value, 'endTimeUnixNano'));
  if (startMs === undefined || endMs === undefined || endMs < startMs) return undefined;

  const flags = Number(readInteger(own(value, 'flags')) ?? 0);
  return {
    traceId,
    spanId,
    parentSpanId: isRoot ? undefined : parent,
    hasRemoteParent: (flags & HAS_IS_REMOTE) === 0 ? undefined : (flags & IS_REMOTE) !== 0,
    name: ownString(value, 'name') ?? '',
    startMs,
    endMs,
    attributes: readAttributes(own(value, 'attributes')),
    hasDroppedAttributes: (readInteger(own(value, 'droppedAttributesCount')) ?? 0n) > 0n,
    error: readError(own(value, 'status')),
    events: elementsOf(own(value, 'events')).map((event) => ({
      name: ownString(event, 'name') ?? '',
      attributes: readAttributes(own(event, 'attributes')),
    })),
    ...origin,
  };
}

function readTime(value: unknown): number | undefined {
  const nanos = readInteger(value) ?? 0n;
  return nanos > 0n && nanos < MAX_NANOS ? Number(nanos / NANOS_PER_MS) : undefined;
}

/** OTLP requires the numeric code, but generic protobuf-to-JSON encoders send its name. */
function readError(status: unknown): string | undefined {
  const code = own(status, 'code');
  const hasFailed = code === STATUS_ERROR || code === 'STATUS_CODE_ERROR';
  return hasFailed ? (ownString(status, 'message') ?? '') : undefined;
}
