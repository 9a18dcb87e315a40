import type { JsonObject } from '@aepkit/envelope';

/** The instrumentation scope on everything that aepkit exports. Our own receiver skips it. */
export const OWN_SCOPE = 'aepkit';

/** A span with plain values. Ids are lower-case hex. Times are in milliseconds since 1970. */
export interface Span extends SpanLink {
  /** Missing on the root of a trace. */
  readonly parentSpanId?: string | undefined;
  /** Whether the parent is in another process. Older SDKs don't say. */
  readonly hasRemoteParent?: boolean | undefined;
  readonly name: string;
  readonly startMs: number;
  readonly endMs: number;
  readonly attributes: JsonObject;
  /** Whether the sender left out attributes to stay within its limit. Decoded, but not encoded. */
  readonly hasDroppedAttributes?: boolean | undefined;
  /** The status message, possibly empty, if the status is "error". */
  readonly error?: string | undefined;
  readonly events?: readonly SpanEvent[] | undefined;
  /** Links are encoded, but not decoded. */
  readonly links?: readonly SpanLink[] | undefined;
  /** The sender's attributes, such as `service.name`. */
  readonly resource: JsonObject;
  readonly scope: string;
}

/** Identifies a span. `traceId` has 32 hex digits, and `spanId` has 16. */
export interface SpanLink {
  readonly traceId: string;
  readonly spanId: string;
}

interface SpanEvent {
  readonly name: string;
  readonly attributes: JsonObject;
}

/** An id of all zeros means "none", and so isn't valid. */
export function isValidId(id: string, digits: 16 | 32): boolean {
  return id.length === digits && /^[0-9a-f]+$/.test(id) && /[^0]/.test(id);
}

/** Parses a W3C `traceparent`, or returns undefined if its ids are invalid. */
export function parseTraceparent(text = ''): (SpanLink & { readonly flags: number }) | undefined {
  const [, traceId = '', spanId = '', flags = ''] = text.split('-');
  if (!isValidId(traceId, 32) || !isValidId(spanId, 16)) return undefined;
  return { traceId, spanId, flags: Number.parseInt(flags, 16) };
}
