import type { JsonObject } from '@aepkit/envelope';

/** Instrumentation scope of all that aepkit exports. A receiver of aepkit skips it. */
export const OWN_SCOPE = 'aepkit';

/** A span with plain values. Ids are lower-case hex. Times are in milliseconds since 1970. */
export interface Span extends SpanLink {
  /** Missing on the root of a trace. */
  readonly parentSpanId?: string | undefined;
  /** Whether the sender says that the parent is in another process. */
  readonly hasRemoteParent?: boolean | undefined;
  readonly name: string;
  readonly startMs: number;
  readonly endMs: number;
  readonly attributes: JsonObject;
  /** The message of the status "error". It can be empty. Missing for any other status. */
  readonly error?: string | undefined;
  readonly events?: readonly SpanEvent[] | undefined;
  /** They are written, but not read. */
  readonly links?: readonly SpanLink[] | undefined;
  /** Attributes of the sender, such as `service.name`. */
  readonly resource: JsonObject;
  /** Name of the instrumentation scope. */
  readonly scope: string;
}

/** Names a span. `traceId` has 32 hex digits, and `spanId` has 16. */
export interface SpanLink {
  readonly traceId: string;
  readonly spanId: string;
}

/** Something that has happened during a span. */
export interface SpanEvent {
  readonly name: string;
  readonly attributes: JsonObject;
}

/** Returns whether an id has this many hex digits, and not only zeros, which mean "none". */
export function isValidId(id: string, digits: 16 | 32): boolean {
  return id.length === digits && /^[0-9a-f]+$/.test(id) && /[^0]/.test(id);
}

/** Returns the span and flags that a W3C `traceparent` names. Undefined if it names none. */
export function parseTraceparent(text = ''): (SpanLink & { readonly flags: number }) | undefined {
  const [, traceId = '', spanId = '', flags = ''] = text.split('-');
  if (!isValidId(traceId, 32) || !isValidId(spanId, 16)) return undefined;
  return { traceId, spanId, flags: Number.parseInt(flags, 16) };
}
