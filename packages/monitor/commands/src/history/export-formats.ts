// The foreign formats of `aep history export`. All of them have one JSON value per line.
import { toCloudEvent } from '@aepkit/cloudevents';
import { type AepEvent, type Capture, sessionKey, type WireEvent } from '@aepkit/envelope';
import { encodeLogs, encodeTraces, type Span, toLogRecord } from '@aepkit/monitor-plugins/otlp';
import { SessionSpans } from '@aepkit/monitor-plugins/otlp/genai';
import { parseExactJson, parseJsonQuotingLongIds } from '@aepkit/utils';

import type { MonitorContext } from '../context.js';

/** Turns a batch of Events into lines. */
export type Formatter = (events: readonly WireEvent[]) => string[];

/** Creates a formatter for Events that have already been lowered to `ceiling`. */
export function createFormatter(
  context: MonitorContext,
  format: 'cloudevents' | 'otlp-traces' | 'otlp-logs',
  ceiling: Capture,
): Formatter {
  if (format === 'cloudevents') return createCloudEventFormatter(context);
  if (format === 'otlp-traces') return createTraceFormatter();
  return (events) => {
    const records = events.map(({ json }) =>
      toLogRecord(parseExactJson(json) as AepEvent, { maxCapture: ceiling }),
    );
    return [new TextDecoder().decode(encodeLogs(records, 'json'))];
  };
}

function createCloudEventFormatter(context: MonitorContext): Formatter {
  const onDropped = (name: string): void =>
    context.sayOnce(`left out the attribute ${name}: CloudEvents reserves that name`);
  return (events) => events.map((wire) => toCloudEvent(wire, { onDropped }));
}

function createTraceFormatter(): Formatter {
  const sessions = new Map<string, SessionSpans>();

  function toSpans(event: AepEvent): Span[] {
    const { source, session, seq } = event;
    if (session === undefined || seq === undefined) return [];
    const key = sessionKey({ source, session });
    const state = sessions.get(key) ?? new SessionSpans(source, session);
    sessions.set(key, state);
    // An Event that was stored out of order can still carry tokens or end a call.
    return (state.isNext(event) ? state : new SessionSpans(source, session)).add(event);
  }

  return (events) => {
    const spans = events.flatMap(({ json }) => toSpans(parseJsonQuotingLongIds(json) as AepEvent));
    return spans.length === 0 ? [] : [new TextDecoder().decode(encodeTraces(spans, 'json'))];
  };
}
