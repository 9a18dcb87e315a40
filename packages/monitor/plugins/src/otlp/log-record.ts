import {
  type AepEvent,
  type Capture,
  captureOf,
  type JsonObject,
  SEVERITIES,
  type Severity,
  severityOf,
  timeMs,
} from '@aepkit/envelope';
import { captureRank } from '@aepkit/envelope/internal';
import { defined } from '@aepkit/utils';

import { parseTraceparent } from './span.js';
import { NANOS_PER_MS } from './values.js';

/** A log record in the plain form of AEP-0005 §3.2. `encodeLogs` turns it into OTLP. */
export interface LogRecord {
  /** Nanoseconds since 1970. */
  readonly time_unix_nano: bigint;
  /** The Event's type, prefixed with `dev.aep.`. */
  readonly event_name: string;
  readonly severity_text: string;
  readonly severity_number: number;
  readonly resource: JsonObject;
  readonly attributes: JsonObject;
  /** These three come from `traceparent`. */
  readonly trace_id?: string;
  readonly span_id?: string;
  readonly flags?: number;
  /** The payload without its `gen_ai.*` fields, or undefined if nothing is left. */
  readonly body?: JsonObject;
}

export interface LogRecordOptions {
  /**
   * Events above this level lose their entire payload (AEP-0005 §3.3).
   *
   * @defaultValue 'metadata'
   */
  readonly maxCapture?: Capture | undefined;
}

/** AEP-0005 §3.4. OTLP numbers up to `last` map back to a severity. */
const LEVELS: Readonly<Record<Severity, { text: string; number: number; last: number }>> = {
  debug: { text: 'DEBUG', number: 5, last: 8 },
  info: { text: 'INFO', number: 9, last: 9 },
  notice: { text: 'INFO2', number: 10, last: 12 },
  warning: { text: 'WARN', number: 13, last: 16 },
  error: { text: 'ERROR', number: 17, last: 20 },
  critical: { text: 'FATAL', number: 21, last: 24 },
};

/**
 * Converts an Event to a log record (AEP-0005 §3.2). To keep the metadata of an Event above the
 * ceiling, lower it first with `gate` from `@aepkit/taxonomy` (G-O-08).
 */
export function toLogRecord(
  event: AepEvent,
  { maxCapture = 'metadata' }: LogRecordOptions = {},
): LogRecord {
  const capture = captureOf(event);
  const hasPayload = capture !== 'none' && captureRank(capture) <= captureRank(maxCapture);
  const members = hasPayload ? Object.entries(event.data ?? {}) : [];
  const { attributeFields = [], bodyFields } = Object.groupBy(members, ([name]) =>
    name.startsWith('gen_ai.') ? 'attributeFields' : 'bodyFields',
  );
  const level = LEVELS[severityOf(event)];
  const parent = parseTraceparent(event.traceparent);

  return defined({
    time_unix_nano: toNanos(event.time),
    event_name: `dev.aep.${event.type}`,
    severity_text: level.text,
    severity_number: level.number,
    resource: { 'service.name': event.agent },
    attributes: defined({
      'aep.agent_id': event.agent,
      'aep.event_id': event.id,
      'aep.source': event.source,
      'aep.capture': capture,
      'aep.session_id': event.session,
      'aep.run_id': event.run,
      'aep.step': event.step,
      'aep.sequence': event.seq,
      'aep.epoch': event.epoch,
      'aep.causation_id': event.cause,
      'aep.subject': event.subject,
      ...Object.fromEntries(attributeFields),
    }),
    trace_id: parent?.traceId,
    span_id: parent?.spanId,
    flags: parent?.flags,
    body: bodyFields && Object.fromEntries(bodyFields),
  });
}

/** Maps an OTLP severity number back to a severity (AEP-0005 §3.4). Undefined outside 1 to 24. */
export function fromSeverityNumber(number: number): Severity | undefined {
  return number < 1 ? undefined : SEVERITIES.find((name) => number <= LEVELS[name].last);
}

/** The result is above 2^53, so the fraction must not pass through a `number`. */
function toNanos(time: string): bigint {
  const fraction = /\.(\d+)/.exec(time)?.[1] ?? '';
  const wholeMs = timeMs(time.replace(/\.\d+/, ''));
  return BigInt(wholeMs) * NANOS_PER_MS + BigInt(fraction.slice(0, 9).padEnd(9, '0'));
}
