// The topics and messages shared by server and client.
import type { Interest } from '@aepkit/binding';
import type { Position } from '@aepkit/envelope';

/** Clients publish Events here, one per line. */
export const EVENTS_TOPIC = 'aep/events';
/** A client subscribes to this topic, or to a query below it, such as `aep/stream/from=all`. */
export const STREAM_TOPIC = 'aep/stream';
/**
 * The endpoint publishes each {@link Status} here. MQTT 3.1.1 has no other way to give a reason.
 */
export const STATUS_TOPIC = 'aep/status';

/** Every endpoint accepts messages up to this size. */
export const MESSAGE_BYTES = 1_048_576;

/** A rejection, with the same `code` and `status` as over HTTP. */
interface ErrorStatus {
  readonly type: 'error';
  readonly code: string;
  readonly status: number;
  readonly detail: string;
  /** Zero-based index of the rejected Event in its message. */
  readonly index?: number | undefined;
  /** `Retry-After`, in milliseconds. */
  readonly retryAfterMs?: number | undefined;
}

/** A message on {@link STATUS_TOPIC}. */
export type Status =
  | ErrorStatus
  /** The session's Events before this position are no longer available (AEP-0003 §5). */
  | ({ readonly type: 'replay-exhausted' } & Position)
  /** Everything up to this cursor has been sent. Empty if the requested cursor is stale. */
  | { readonly type: 'cursor'; readonly cursor: string }
  /** Text is withheld because the client has no token. */
  | { readonly type: 'withheld' }
  /** The endpoint is closing the connection, with a `CloseReason`. */
  | { readonly type: 'closing'; readonly reason: string };

const STREAM_PARAMETERS = ['filter', 'from', 'capture', 'live', 'cursor', 'redeliveries'] as const;

/** The same parameters as for `GET /stream` (AEP-0003 §3.3). */
type StreamQuery = Readonly<Partial<Record<(typeof STREAM_PARAMETERS)[number], string>>>;

/** Percent-encoding keeps `/`, `+` and `#` out of the query. */
export function toStreamTopic(query: StreamQuery): string {
  const pairs = Object.entries(query).map(([name, text]) => `${name}=${encodeURIComponent(text)}`);
  return pairs.length === 0 ? STREAM_TOPIC : `${STREAM_TOPIC}/${pairs.join('&')}`;
}

/**
 * Returns `undefined` for other topics, and for unknown or repeated parameters, because ignoring a
 * misspelled `filter` would deliver every Event.
 */
export function parseStreamTopic(topic: string): Interest | undefined {
  if (topic === STREAM_TOPIC) return {};
  const text = /^aep\/stream\/([^/+#]+)$/.exec(topic)?.[1];
  if (text === undefined) return undefined;
  const parameters = new URLSearchParams(text);
  const validNames = STREAM_PARAMETERS.filter((name) => parameters.has(name));
  if (validNames.length !== parameters.size) return undefined;

  const { filter, from, capture, live, cursor, redeliveries }: StreamQuery =
    Object.fromEntries(parameters);
  const asText = (json?: string) => (json === undefined ? undefined : { text: json });
  return {
    filter: asText(filter),
    from: asText(from),
    capture,
    cursor,
    live: live !== '0',
    redeliveries: redeliveries === '1',
  };
}
