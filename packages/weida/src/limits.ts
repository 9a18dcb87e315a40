const LIMITS = {
  // Per connection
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
  /** Simultaneous transfers on a local transport. */
  maxLocalStreams: 255,
  /**
   * Sockets that a subscriber opens in advance, each for one message from the server. 0 disables
   * subscriptions over sockets.
   */
  maxParkedReverse: 8,

  // Per server or client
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

/** Resource limits (weida §10). docs/reference.md lists their defaults. */
export type Limits = Readonly<typeof LIMITS>;

export const DEFAULT_LIMITS: Limits = LIMITS;
