import { checkInteger, resolveLimits } from '@aepkit/utils';

export const DEFAULTS = {
  /** One-way streams that the peer may have open. */
  maxConcurrentUniStreams: 100,
  /** Two-way streams that the peer may have open. */
  maxConcurrentBidiStreams: 100,
  /** Unread bytes per stream. */
  streamReceiveWindowBytes: 1_048_576,
  /** Unread bytes per connection. */
  connectionReceiveWindowBytes: 16_777_216,
  /**
   * How long a connection survives without a packet. The lower of the two sides' values applies.
   */
  idleTimeoutMs: 30_000,
  /** A client's ping interval, capped at a third of its `idleTimeoutMs`. */
  keepAliveMs: 10_000,
  handshakeTimeoutMs: 10_000,
  /** Connections that a server accepts before refusing more. */
  maxConnections: 1024,
  /** Concurrent handshakes that a server accepts before refusing more. */
  maxHandshakes: 256,
  /**
   * With this many handshakes in progress, new clients must validate their address (RFC 9000
   * §8.1.2).
   */
  retryAboveHandshakes: 64,
};

/** quinn reserves memory for each stream that the peer may open. */
const MAX_STREAMS = 65_536;

/** Resource limits for a client or server. docs/reference.md lists the defaults. */
export type Limits = Readonly<typeof DEFAULTS>;

/** Applies defaults, and throws a `RangeError` if a limit is invalid. */
export function toLimits(options: Partial<Limits>): Limits {
  const limits = resolveLimits(options, DEFAULTS);
  for (const name of ['maxConcurrentUniStreams', 'maxConcurrentBidiStreams'] as const) {
    checkInteger(name, limits[name], 1, MAX_STREAMS);
  }
  return limits;
}
