// The default resource limits (weida §10).

const CONNECTION = {
  maxHeaderBytes: 16_384,
  /** Headers being read concurrently. */
  maxHeaderStreams: 64,
  /** Time to receive one header. */
  headerTimeoutMs: 10_000,
  /** Simultaneous one-way transfers, including waiting ones. */
  maxConcurrentUniStreams: 2048,
  /** Simultaneous requests. */
  maxConcurrentBidiStreams: 1024,
  /** Unread payload per stream. */
  streamReceiveWindowBytes: 1_048_576,
  /** Unread payload across all streams. */
  connectionReceiveWindowBytes: 16_777_216,
  /** Keep-alive interval. Only clients send keep-alives. */
  keepAliveMs: 10_000,
  /** Time without any traffic. */
  idleTimeoutMs: 30_000,
  /** Time to receive the peer's HELLO. */
  helloTimeoutMs: 10_000,
  /** Filters across all paths. */
  maxSubscriptions: 256,
  /** Payload buffered per subscriber. */
  subscriberBufferBytes: 8_388_608,
  /** Pairs of path and topic whose message numbers are remembered. */
  maxSequenceScopes: 1024,
  /** Messages that wait for earlier ones. */
  maxReorderHold: 256,
  /** Messages that are remembered to find duplicates. */
  maxDedupEntries: 4096,
  /** Simultaneous transfers on a local transport. */
  maxLocalStreams: 255,
  /**
   * Sockets that a subscriber opens in advance, each for one message from the server. 0 disables
   * subscriptions over sockets.
   */
  maxParkedReverse: 8,
};

/**
 * Limits of a connection (weida §10). Times are in milliseconds. `Infinity` turns most limits off,
 * but not `maxHeaderBytes`.
 */
export type ConnectionLimits = Readonly<typeof CONNECTION>;

/** Defaults of weida §10. */
export const DEFAULT_CONNECTION_LIMITS: ConnectionLimits = Object.freeze(CONNECTION);

const RUNTIME = {
  maxConnections: 1024,
  /** Connections per authenticated key. Anonymous clients only count toward `maxConnections`. */
  maxConnectionsPerPeer: 64,
  /** QUIC handshakes in progress. */
  maxHandshakes: 256,
  /** Above this many handshakes, a new client must first validate its address (QUIC Retry). */
  retryAboveHandshakes: 64,
  /** Messages queued for the application, per path. */
  endpointQueue: 256,
  /** Addresses to try for one host name. */
  maxResolvedAddresses: 8,
  /** Connect timeout for each of those addresses except the last. */
  connectAttemptTimeoutMs: 250,
  /** Time for open transfers to finish when a side closes. */
  shutdownTimeoutMs: 1000,
};

/** Limits of a process (weida §10). */
export type RuntimeLimits = Readonly<typeof RUNTIME>;

/** Defaults of weida §10. */
export const DEFAULT_RUNTIME_LIMITS: RuntimeLimits = Object.freeze(RUNTIME);

const BROKER = {
  /** Bytes in a queue: payloads, topics, content types and 1024 bytes per message. */
  queueBytes: 8_388_608,
  maxQueues: 64,
  /** Messages that a subscription has received, but has neither processed nor returned. */
  maxUnsettled: 256,
};

/** Limits of a broker, which is a server with queues (weida §10). */
export type BrokerLimits = Readonly<typeof BROKER>;

/** Defaults of weida §10. */
export const DEFAULT_BROKER_LIMITS: BrokerLimits = Object.freeze(BROKER);

/** Default for the maximum size of a received header in bytes (weida §10). */
export const DEFAULT_MAX_HEADER_BYTES: number = CONNECTION.maxHeaderBytes;

/** Returns a limit. Throws `RangeError` unless it is a positive integer or `Infinity`. */
export function resolveLimit(name: string, value: number | undefined, fallback: number): number {
  const limit = value ?? fallback;
  if (!(limit === Infinity || (Number.isSafeInteger(limit) && limit > 0))) {
    throw new RangeError(`${name} must be a positive integer`);
  }
  return limit;
}

/** Maximum number of items in a list (weida §5 D10). */
export const MAX_LIST_ITEMS = 64;

/** Maximum length of strings in bytes (weida §6). */
export const MAX_TEXT_BYTES = {
  endpoint: 512,
  contentType: 256,
  traceparent: 128,
  tracestate: 512,
  topic: 256,
  filter: 256,
  message: 1024,
} as const;

/** Maximum number of levels in `report` (weida §6.2 R3). */
export const MAX_REPORT_LEVELS = 16;

/** Size of `producer` in bytes (weida §6.2). */
export const PRODUCER_BYTES = 32;
