import type { JsonObject } from '@aepkit/envelope';

import type { LogRecord } from './log-record.js';
import { encodeMessage, type Encoding, writeId } from './messages.js';
import { OWN_SCOPE, type Span, type SpanLink } from './span.js';
import { NANOS_PER_MS, writeAttributes, writeValue } from './values.js';

const KIND_INTERNAL = 1;
export const STATUS_ERROR = 2;

/** Encodes the body of `POST /v1/traces`. JSON output is a single line. */
export function encodeTraces(spans: readonly Span[], encoding: Encoding): Uint8Array<ArrayBuffer> {
  const resourceSpans = groupByResource(spans).map(({ resource, items }) => ({
    resource,
    scopeSpans: [...Map.groupBy(items, ({ scope }) => scope)].map(([name, group]) => ({
      scope: { name },
      spans: group.map((span) => writeSpan(span, encoding)),
    })),
  }));
  return encodeMessage('Traces', { resourceSpans }, encoding);
}

/** Encodes the body of `POST /v1/logs` (AEP-0005 summary §3e). JSON output is a single line. */
export function encodeLogs(
  records: readonly LogRecord[],
  encoding: Encoding,
): Uint8Array<ArrayBuffer> {
  const resourceLogs = groupByResource(records).map(({ resource, items }) => {
    const logRecords = items.map((record) => writeRecord(record, encoding));
    return { resource, scopeLogs: [{ scope: { name: OWN_SCOPE }, logRecords }] };
  });
  return encodeMessage('Logs', { resourceLogs }, encoding);
}

function groupByResource<T extends { readonly resource: JsonObject }>(records: readonly T[]) {
  const groups = Map.groupBy(records, ({ resource }) => JSON.stringify(resource));
  return [...groups.values()].map((items) => ({
    resource: { attributes: writeAttributes(items[0]?.resource ?? {}) },
    items,
  }));
}

function writeSpan(span: Span, encoding: Encoding): object {
  const { name, error, events, links } = span;
  return {
    ...writeLink(span, encoding),
    parentSpanId: writeId(span.parentSpanId, encoding),
    name,
    kind: KIND_INTERNAL,
    startTimeUnixNano: writeTime(BigInt(Math.round(span.startMs)) * NANOS_PER_MS),
    endTimeUnixNano: writeTime(BigInt(Math.round(span.endMs)) * NANOS_PER_MS),
    attributes: writeAttributes(span.attributes),
    events: events?.map((event) => ({ ...event, attributes: writeAttributes(event.attributes) })),
    links: links?.map((link) => writeLink(link, encoding)),
    status: error === undefined ? undefined : { code: STATUS_ERROR, message: error },
  };
}

function writeLink({ traceId, spanId }: SpanLink, encoding: Encoding): object {
  return { traceId: writeId(traceId, encoding), spanId: writeId(spanId, encoding) };
}

function writeRecord(record: LogRecord, encoding: Encoding): object {
  return {
    timeUnixNano: writeTime(record.time_unix_nano),
    eventName: record.event_name,
    severityText: record.severity_text,
    severityNumber: record.severity_number,
    attributes: writeAttributes(record.attributes),
    body: record.body && writeValue(record.body),
    traceId: writeId(record.trace_id, encoding),
    spanId: writeId(record.span_id, encoding),
    flags: record.flags,
  };
}

/** A time that doesn't fit in a uint64 becomes 0, meaning "unknown" (G-O-09). */
function writeTime(nanos: bigint): string {
  return BigInt.asUintN(64, nanos) === nanos ? String(nanos) : '0';
}
