const LIMITS = {
  // Per connection
  /**
   * Size of a header. A larger one closes the connection with `protocol-violation`.
   * @defaultValue 16_384
   */
  maxHeaderBytes: 16_384,
  /**
   * Headers being read concurrently. Further ones wait.
   * @defaultValue 64
   */
  maxHeaderStreams: 64,
  /**
   * Time to receive one header. The transfer then fails with `timeout`.
   * @defaultValue 10_000
   */
  headerTimeoutMs: 10_000,
  /**
   * Simultaneous one-way transfers over QUIC, including waiting ones. Beyond that, `push` and
   * `stream` wait, and `publish` drops the copy.
   * @defaultValue 2048
   */
  maxConcurrentUniStreams: 2048,
  /**
   * Simultaneous requests over QUIC. Further ones wait.
   * @defaultValue 1024
   */
  maxConcurrentBidiStreams: 1024,
  /**
   * Unread payload per QUIC stream. So that a puller can read them in turn, a sender keeps at most
   * eight large or streamed messages in flight per path. Further calls of `push` and `stream` wait,
   * and `publish` drops its copies. For more, lower this on both sides.
   * @defaultValue 1 MiB
   */
  streamReceiveWindowBytes: 1_048_576,
  /**
   * Unread payload across a QUIC connection's streams. Unread replies can fill it, and the rest
   * then fail with `timeout`, so give each long-lived reply its own `connect`.
   * @defaultValue 16 MiB
   */
  connectionReceiveWindowBytes: 16_777_216,
  /**
   * Keep-alive interval over QUIC. Only clients send keep-alives, so keep a server's
   * `idleTimeoutMs` above it.
   * @defaultValue 10_000
   */
  keepAliveMs: 10_000,
  /**
   * Time without any traffic. A stalled payload then fails with `timeout`, and a client closes an
   * unused path's connection. Over QUIC, it's also how long a dead peer goes unnoticed, unless it
   * restarts with the same key and address.
   * @defaultValue 30_000
   */
  idleTimeoutMs: 30_000,
  /**
   * Time to receive the peer's HELLO, after which the connection closes with `negotiation-failed`.
   * It also limits a QUIC handshake.
   * @defaultValue 10_000
   */
  helloTimeoutMs: 10_000,
  /**
   * Filters across all paths. One more closes the connection with `limit-exceeded`.
   * @defaultValue 256
   */
  maxSubscriptions: 256,
  /**
   * Payload buffered per subscriber. Beyond that, `publish` drops the copy. `stream` waits once a
   * message fills half of it, or all streamed ones three quarters.
   * @defaultValue 8 MiB
   */
  subscriberBufferBytes: 8_388_608,
  /**
   * Simultaneous transfers on a local transport. Each takes a file descriptor, and further ones
   * wait. Open reports can hold half of them.
   * @defaultValue 255
   */
  maxLocalStreams: 255,
  /**
   * Sockets that a subscriber opens in advance, each for one message from the server. 0 disables
   * subscriptions over sockets. Without a free one, `publish` drops the copy, while `stream` and a
   * queue wait. Once a client has asked for a report, this many of its streams are reserved for
   * reports.
   * @defaultValue 8
   */
  maxParkedReverse: 8,

  // Per server or client
  /**
   * Connections to a server, beyond which a new client waits. A client uses one per path and per
   * subscription, and still counts after it has left, until its messages fit into `endpointQueue`.
   * Up to four times as many sockets wait for a slot, or at least 256. Beyond that, the oldest is
   * dropped and reported to `onError`.
   * @defaultValue 1024
   */
  maxConnections: 1024,
  /**
   * Connections per authenticated key. Anonymous clients only count toward `maxConnections`. One
   * more closes with `limit-exceeded`.
   * @defaultValue 64
   */
  maxConnectionsPerPeer: 64,
  /**
   * QUIC handshakes in progress. Further clients are refused, and try again.
   * @defaultValue 256
   */
  maxHandshakes: 256,
  /**
   * Above this many handshakes, a new client must first validate its address (QUIC Retry).
   * @defaultValue 64
   */
  retryAboveHandshakes: 64,
  /**
   * Messages queued for the application, per path. Senders then wait until you read.
   * @defaultValue 256
   */
  endpointQueue: 256,
  /**
   * Addresses to try for one host name.
   * @defaultValue 8
   */
  maxResolvedAddresses: 8,
  /**
   * Connect timeout for each of those addresses except the last.
   * @defaultValue 250
   */
  connectAttemptTimeoutMs: 250,
  /**
   * Time for open transfers to finish when a side closes.
   * @defaultValue 1000
   */
  shutdownTimeoutMs: 1000,
};

/** Resource limits (weida §10), which are options of `serve` and `connect`. */
export type Limits = Readonly<typeof LIMITS>;

export const DEFAULT_LIMITS: Limits = LIMITS;
