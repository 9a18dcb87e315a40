import type { DataFrame } from '@aepkit/weida-codec';

/** W3C Trace Context of a transfer. Pass it on unchanged. */
export interface TraceContext {
  readonly traceparent: string;
  readonly tracestate?: string;
}

/**
 * Version, trace id, parent id and flags. The version must not be ff, and the ids must not be all
 * zeros.
 */
const TRACEPARENT =
  /^(?!ff)[0-9a-f]{2}-(?!0{32})[0-9a-f]{32}-(?!0{16})[0-9a-f]{16}-[0-9a-f]{2}(?:$|-)/;

/** Returns a frame's trace context, or `undefined` if it's missing or invalid (weida §6.2). */
export function traceContext(
  frame: Pick<DataFrame, 'traceparent' | 'tracestate'>,
): TraceContext | undefined {
  const { traceparent, tracestate } = frame;
  if (traceparent === undefined || !TRACEPARENT.test(traceparent)) return undefined;
  // Version 00 has exactly four fields, which take 55 characters. Later versions can add more.
  if (traceparent.startsWith('00') && traceparent.length !== 55) return undefined;
  return tracestate === undefined ? { traceparent } : { traceparent, tracestate };
}
