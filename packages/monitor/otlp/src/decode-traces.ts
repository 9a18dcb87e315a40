import { elementsOf, isObject, own, ownString } from '@aepkit/utils';

import { STATUS_ERROR } from './encode.js';
import { OtlpError } from './errors.js';
import { decodeMessage, type Encoding, readId } from './messages.js';
import { isValidId, type Span } from './span.js';
import { NANOS_PER_MS, readAttributes, readInteger } from './values.js';

/** Two bits in the flags of a span: "it is known whether the parent is remote", and "it is". */
const REMOTE_PARENT = 0x300;
const MAX_NANOS = 2n ** 63n;

/** Result of {@link decodeTraces}. */
export interface DecodedTraces {
  readonly spans: readonly Span[];
  /** Number of spans that are left out, because an id or a time is invalid. */
  readonly rejected: number;
}

/**
 * Reads the body of `POST /v1/traces`. It may have 200,000 nested messages, on 100 levels.
 *
 * @throws {@link OtlpError}
 */
export function decodeTraces(bytes: Uint8Array, encoding: Encoding): DecodedTraces {
  const message = decodeMessage('Traces', bytes, encoding);
  const spans: Span[] = [];
  let rejected = 0;
  for (const ofResource of readList(message, 'resourceSpans')) {
    const resource = readAttributes(own(own(ofResource, 'resource'), 'attributes'));
    for (const ofScope of readList(ofResource, 'scopeSpans')) {
      const scope = ownString(own(ofScope, 'scope'), 'name') ?? '';
      for (const value of readList(ofScope, 'spans')) {
        const span = toSpan(value, { resource, scope });
        if (span === undefined) rejected += 1;
        else spans.push(span);
      }
    }
  }
  return { spans, rejected };
}

/** If a list of the wrong shape counted as empty, its spans would be lost silently. */
function readList(message: unknown, name: string): readonly unknown[] {
  const list = own(message, name) ?? [];
  if (isObject(message) && Array.isArray(list)) return list;
  throw new OtlpError('invalid-body', `expected an object with the list ${name}`);
}

function toSpan(value: unknown, origin: Pick<Span, 'resource' | 'scope'>): Span | undefined {
  const traceId = readId(own(value, 'traceId'));
  const spanId = readId(own(value, 'spanId'));
  if (!isValidId(traceId, 32) || !isValidId(spanId, 16)) return undefined;
  const parent = readId(own(value, 'parentSpanId'));
  const isRoot = /^0*$/.test(parent);
  if (!isRoot && !isValidId(parent, 16)) return undefined;
  const startMs = readTime(own(value, 'startTimeUnixNano'));
  const endMs = readTime(own(value, 'endTimeUnixNano'));
  if (startMs === undefined || endMs === undefined || endMs < startMs) return undefined;

  const flags = Number(readInteger(own(value, 'flags')) ?? 0);
  return {
    traceId,
    spanId,
    parentSpanId: isRoot ? undefined : parent,
    hasRemoteParent: (flags & REMOTE_PARENT) === REMOTE_PARENT,
    name: ownString(value, 'name') ?? '',
    startMs,
    endMs,
    attributes: readAttributes(own(value, 'attributes')),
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

/** OTLP asks for the number. Generic JSON writers of protobuf send the name. */
function readError(status: unknown): string | undefined {
  const code = own(status, 'code');
  const hasFailed = code === STATUS_ERROR || code === 'STATUS_CODE_ERROR';
  return hasFailed ? (ownString(status, 'message') ?? '') : undefined;
}
