// The topics and messages on which server and client agree. The README describes them.
import type { Position } from '@aepkit/envelope';

/** A client publishes Events here, one on each line. */
export const EVENTS_TOPIC = 'aep/events';
/** A client subscribes to this topic, or to a query below it, such as `aep/stream/from=all`. */
export const STREAM_TOPIC = 'aep/stream';
/**
 * The endpoint publishes each {@link Status} here. MQTT 3.1.1 has no other way to give a reason.
 */
export const STATUS_TOPIC = 'aep/status';

/** Size of a message with Events that every endpoint accepts, in bytes. */
export const MESSAGE_BYTES = 1_048_576;

/** A rejection. `code` and `status` are those of the same request over HTTP. */
interface ErrorStatus {
  readonly type: 'error';
  readonly code: string;
  readonly status: number;
  readonly detail: string;
  /** Place of the rejected Event in its message, from 0. */
  readonly index?: number | undefined;
  /** `Retry-After`, in milliseconds. */
  readonly retryAfterMs?: number | undefined;
}

/** A message of {@link STATUS_TOPIC}. */
export type Status =
  | ErrorStatus
  /** The endpoint has no earlier Events of a session than this position (AEP-0003 §5). */
  | ({ readonly type: 'replay-exhausted' } & Position)
  /** The stream has had everything up to this cursor. Empty if that of its topic is stale. */
  | { readonly type: 'cursor'; readonly cursor: string }
  /** Events come without their text, because the client has no token. */
  | { readonly type: 'withheld' }
  /** The endpoint ends the connection. `reason` is a `CloseReason` of the hub. */
  | { readonly type: 'closing'; readonly reason: string };

/** The parameters of a subscription, as `GET /stream` has them (AEP-0003 §3.3). */
export type StreamQuery = Readonly<
  Partial<Record<'filter' | 'from' | 'capture' | 'live' | 'cursor', string>>
>;

/** Returns the topic of a subscription. Percent-encoding leaves no `/`, `+` or `#` in its query. */
export function toStreamTopic(query: StreamQuery): string {
  const pairs = Object.entries(query).map(([name, text]) => `${name}=${encodeURIComponent(text)}`);
  return pairs.length === 0 ? STREAM_TOPIC : `${STREAM_TOPIC}/${pairs.join('&')}`;
}

/**
 * Returns the parameters in a topic. Undefined for any other topic, and for an unknown or repeated
 * parameter: if a misspelt `filter` were ignored, the client would get all Events.
 */
export function parseStreamTopic(topic: string): StreamQuery | undefined {
  if (topic === STREAM_TOPIC) return {};
  const text = /^aep\/stream\/([^/+#]+)$/.exec(topic)?.[1];
  if (text === undefined) return undefined;
  const parameters = new URLSearchParams(text);
  const query = Object.fromEntries(parameters);
  const known = ['filter', 'from', 'capture', 'live', 'cursor'].filter((name) =>
    parameters.has(name),
  );
  return known.length === parameters.size ? query : undefined;
}
