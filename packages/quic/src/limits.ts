import { checkInteger, resolveLimits } from '@aepkit/utils';

const DEFAULTS = {
  /** One-way streams that the peer may have open. */
  maxConcurrentUniStreams: 100,
  /** Two-way streams that the peer may have open. */
  maxConcurrentBidiStreams: 100,
  /** Unread bytes of one stream. */
  streamReceiveWindowBytes: 1_048_576,
  /** Unread bytes of all streams of a connection. */
  connectionReceiveWindowBytes: 16_777_216,
  /** Time without a packet, after which a connection is lost. The shorter time of both counts. */
  idleTimeoutMs: 30_000,
  /** Interval of a client's pings. At most a third of its `idleTimeoutMs` is used. */
  keepAliveMs: 10_000,
  /** Time for a handshake. */
  handshakeTimeoutMs: 10_000,
  /** Connections of a server. It refuses further ones. */
  maxConnections: 1024,
  /** Handshakes of a server at a time. It refuses further ones. */
  maxHandshakes: 256,
  /**
   * Number of handshakes from which a new client must first prove its address (RFC 9000 §8.1.2).
   */
  retryAboveHandshakes: 64,
};

/** quinn reserves memory for each stream that the peer may open. */
const MAX_STREAMS = 65_536;

/** Limits of a client or server. Times are in milliseconds. The README lists the defaults. */
export type Limits = Readonly<typeof DEFAULTS>;

/** Returns the limits with their defaults. Throws `RangeError` for an invalid one. */
export function toLimits(options: Partial<Limits>): Limits {
  const limits = resolveLimits(options, DEFAULTS);
  for (const name of ['maxConcurrentUniStreams', 'maxConcurrentBidiStreams'] as const) {
    checkInteger(name, limits[name], 1, MAX_STREAMS);
  }
  return limits;
}
