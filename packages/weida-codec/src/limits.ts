/** Default for the maximum size of a received header in bytes (weida §10). */
export const DEFAULT_MAX_HEADER_BYTES = 16_384;

/** Limits of a connection (weida §10). Times are in milliseconds. `Infinity` turns a limit off. */
export interface ConnectionLimits {
  readonly maxHeaderBytes: number;
  /** Headers that are read at the same time. */
  readonly maxHeaderStreams: number;
  readonly headerTimeoutMs: number;
  /** Simultaneous one-way transfers, including waiting ones. */
  readonly maxConcurrentUniStreams: number;
  /** Simultaneous exchanges. */
  readonly maxConcurrentBidiStreams: number;
  readonly streamReceiveWindowBytes: number;
  readonly connectionReceiveWindowBytes: number;
  /** Interval of keep-alive messages. Only for the side that opened the connection. */
  readonly keepAliveMs: number;
  readonly idleTimeoutMs: number;
  /** Time until the HELLO of the peer was processed. */
  readonly helloTimeoutMs: number;
  /** Filters on all paths. */
  readonly maxSubscriptions: number;
  /** Payload bytes that wait for a subscriber. */
  readonly subscriberBufferBytes: number;
  readonly maxSequenceScopes: number;
  readonly maxReorderHold: number;
  readonly maxDedupEntries: number;
  readonly maxLocalStreams: number;
  /** 0 disables subscriptions over local sockets. */
  readonly maxParkedReverse: number;
}

/** Limits of a process (weida §10). */
export interface RuntimeLimits {
  readonly maxConnections: number;
  /** Connections with the same verified fingerprint. */
  readonly maxConnectionsPerPeer: number;
  /** QUIC handshakes in progress. */
  readonly maxHandshakes: number;
  readonly retryAboveHandshakes: number;
  readonly endpointQueue: number;
  readonly maxResolvedAddresses: number;
  readonly connectAttemptTimeoutMs: number;
  readonly shutdownTimeoutMs: number;
}

/** Limits of a broker (weida §10). */
export interface BrokerLimits {
  /** Bytes in a queue: payload, labels and 1024 bytes per message. */
  readonly queueBytes: number;
  readonly maxQueues: number;
  /** Unsettled deliveries of a subscription. */
  readonly maxUnsettled: number;
}

/** Defaults of weida §10. */
export const DEFAULT_CONNECTION_LIMITS: ConnectionLimits = Object.freeze({
  maxHeaderBytes: DEFAULT_MAX_HEADER_BYTES,
  maxHeaderStreams: 64,
  headerTimeoutMs: 10_000,
  maxConcurrentUniStreams: 2048,
  maxConcurrentBidiStreams: 1024,
  streamReceiveWindowBytes: 1_048_576,
  connectionReceiveWindowBytes: 16_777_216,
  keepAliveMs: 10_000,
  idleTimeoutMs: 30_000,
  helloTimeoutMs: 10_000,
  maxSubscriptions: 256,
  subscriberBufferBytes: 8_388_608,
  maxSequenceScopes: 1024,
  maxReorderHold: 256,
  maxDedupEntries: 4096,
  maxLocalStreams: 255,
  maxParkedReverse: 8,
});

/** Defaults of weida §10. */
export const DEFAULT_RUNTIME_LIMITS: RuntimeLimits = Object.freeze({
  maxConnections: 1024,
  maxConnectionsPerPeer: 64,
  maxHandshakes: 256,
  retryAboveHandshakes: 64,
  endpointQueue: 256,
  maxResolvedAddresses: 8,
  connectAttemptTimeoutMs: 250,
  shutdownTimeoutMs: 1000,
});

/** Defaults of weida §10. */
export const DEFAULT_BROKER_LIMITS: BrokerLimits = Object.freeze({ queueBytes: 8_388_608, maxQueues: 64, maxUnsettled: 256 });

/** Returns the maximum number of header bytes that a hostile connection can make us store (weida §10). */
export function headerMemoryBytes(limits: ConnectionLimits = DEFAULT_CONNECTION_LIMITS): number {
  return limits.maxHeaderBytes * limits.maxHeaderStreams;
}

/** Returns a limit. Throws `RangeError` unless it is a positive integer or `Infinity`. */
export function resolveLimit(name: string, value: number | undefined, fallback: number): number {
  const limit = value ?? fallback;
  if (!(limit === Infinity || (Number.isSafeInteger(limit) && limit > 0))) throw new RangeError(`${name} must be a positive integer or Infinity`);
  return limit;
}

/** Validates a number of bytes. Throws `RangeError` if it would make the count wrong. */
export function checkCount(name: string, value: number): number {
  if (!(Number.isSafeInteger(value) && value >= 0)) throw new RangeError(`${name} must be an integer, 0 or more`);
  return value;
}

/** Returns the maximum size of a header. Throws `RangeError` unless it is an integer from 1 to 2^30. */
export function resolveHeaderLimit(value: number | undefined): number {
  const limit = value ?? DEFAULT_MAX_HEADER_BYTES;
  if (!(Number.isSafeInteger(limit) && limit > 0 && limit <= 0x4000_0000)) throw new RangeError('maxHeaderBytes must be an integer from 1 to 2^30');
  return limit;
}

/** Maximum length of strings in bytes (weida §6). */
export const MAX_TEXT_BYTES = { endpoint: 512, contentType: 256, traceparent: 128, tracestate: 512, topic: 256, filter: 256, message: 1024 } as const;

/** Maximum number of levels in `report` (weida §6.2 R3). */
export const MAX_REPORT = 16;

/** Size of `producer` in bytes (weida §6.2). */
export const PRODUCER_BYTES = 32;
