const CONNECTION = {
  maxHeaderBytes: 16_384,
  /** Headers that are read at the same time. */
  maxHeaderStreams: 64,
  headerTimeoutMs: 10_000,
  /** Simultaneous one-way transfers, including waiting ones. */
  maxConcurrentUniStreams: 2048,
  /** Simultaneous exchanges. */
  maxConcurrentBidiStreams: 1024,
  streamReceiveWindowBytes: 1_048_576,
  connectionReceiveWindowBytes: 16_777_216,
  /** Interval of keep-alive messages. Only for the side that opened the connection. */
  keepAliveMs: 10_000,
  idleTimeoutMs: 30_000,
  /** Time until the HELLO of the peer was processed. */
  helloTimeoutMs: 10_000,
  /** Filters on all paths. */
  maxSubscriptions: 256,
  /** Payload bytes that wait for a subscriber. */
  subscriberBufferBytes: 8_388_608,
  maxSequenceScopes: 1024,
  maxReorderHold: 256,
  maxDedupEntries: 4096,
  maxLocalStreams: 255,
  /** 0 disables subscriptions over local sockets. */
  maxParkedReverse: 8,
};

/** Limits of a connection (weida §10). Times are in milliseconds. `Infinity` turns a limit off. */
export type ConnectionLimits = Readonly<typeof CONNECTION>;

/** Defaults of weida §10. */
export const DEFAULT_CONNECTION_LIMITS: ConnectionLimits = Object.freeze(CONNECTION);

const RUNTIME = {
  maxConnections: 1024,
  /** Connections with the same verified fingerprint. */
  maxConnectionsPerPeer: 64,
  /** QUIC handshakes in progress. */
  maxHandshakes: 256,
  retryAboveHandshakes: 64,
  endpointQueue: 256,
  maxResolvedAddresses: 8,
  connectAttemptTimeoutMs: 250,
  shutdownTimeoutMs: 1000,
};

/** Limits of a process (weida §10). */
export type RuntimeLimits = Readonly<typeof RUNTIME>;

/** Defaults of weida §10. */
export const DEFAULT_RUNTIME_LIMITS: RuntimeLimits = Object.freeze(RUNTIME);

const BROKER = {
  /** Bytes in a queue: payload, labels and 1024 bytes per message. */
  queueBytes: 8_388_608,
  maxQueues: 64,
  /** Unsettled deliveries of a subscription. */
  maxUnsettled: 256,
};

/** Limits of a broker (weida §10). */
export type BrokerLimits = Readonly<typeof BROKER>;

/** Defaults of weida §10. */
export const DEFAULT_BROKER_LIMITS: BrokerLimits = Object.freeze(BROKER);

/** Default for the maximum size of a received header in bytes (weida §10). */
export const DEFAULT_MAX_HEADER_BYTES: number = CONNECTION.maxHeaderBytes;

/** Returns a limit. Throws `RangeError` unless it is a positive integer or `Infinity`. */
export function resolveLimit(name: string, value: number | undefined, fallback: number): number {
  const limit = value ?? fallback;
  if (!(limit === Infinity || (Number.isSafeInteger(limit) && limit > 0))) throw new RangeError(`${name} must be a positive integer or Infinity`);
  return limit;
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
