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

/** Version 00 has exactly four fields. Later versions can add more. */
const VERSION_00_LENGTH = 55;

/** Returns a frame's trace context, or `undefined` if it's missing or invalid (weida §6.2). */
export function traceContext(
  frame: Pick<DataFrame, 'traceparent' | 'tracestate'>,
): TraceContext | undefined {
  const { traceparent, tracestate } = frame;
  if (traceparent === undefined || !TRACEPARENT.test(traceparent)) return undefined;
  if (traceparent.startsWith('00') && traceparent.length !== VERSION_00_LENGTH) return undefined;
  return tracestate === undefined ? { traceparent } : { traceparent, tracestate };
}
