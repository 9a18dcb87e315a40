import { checkInteger, resolveLimits } from '@aepkit/utils';

export const DEFAULTS = {
  /**
   * One-way streams that the peer may have open. Its next `open` waits.
   * @defaultValue 100
   */
  maxConcurrentUniStreams: 100,
  /**
   * Two-way streams that the peer may have open. Its next `open` waits.
   * @defaultValue 100
   */
  maxConcurrentBidiStreams: 100,
  /**
   * Unread bytes per stream. Beyond that, the peer's `write` waits.
   * @defaultValue 1 MiB
   */
  streamReceiveWindowBytes: 1_048_576,
  /**
   * Unread bytes per connection. Beyond that, the peer's writes wait.
   * @defaultValue 16 MiB
   */
  connectionReceiveWindowBytes: 16_777_216,
  /**
   * How long a connection survives without a packet. The lower of the two sides' values applies. It
   * then ends with `lost`. That's how long a client takes to notice a crashed server, unless the
   * server restarts with the same key and address.
   * @defaultValue 30_000
   */
  idleTimeoutMs: 30_000,
  /**
   * A client's ping interval, capped at a third of its `idleTimeoutMs`.
   * @defaultValue 10_000
   */
  keepAliveMs: 10_000,
  /**
   * How long a handshake may take before it ends with `unreachable`.
   * @defaultValue 10_000
   */
  handshakeTimeoutMs: 10_000,
  /**
   * Connections that a server accepts before refusing more.
   * @defaultValue 1024
   */
  maxConnections: 1024,
  /**
   * Concurrent handshakes that a server accepts before refusing more.
   * @defaultValue 256
   */
  maxHandshakes: 256,
  /**
   * With this many handshakes in progress, new clients must validate their address (RFC 9000
   * §8.1.2).
   * @defaultValue 64
   */
  retryAboveHandshakes: 64,
};

/** quinn reserves memory for each stream that the peer may open. */
const MAX_STREAMS = 65_536;

/** Resource limits for a client or server. */
export type Limits = Readonly<typeof DEFAULTS>;

/** Applies defaults, and throws a `RangeError` if a limit is invalid. */
export function toLimits(options: Partial<Limits>): Limits {
  const limits = resolveLimits(options, DEFAULTS);
  for (const name of ['maxConcurrentUniStreams', 'maxConcurrentBidiStreams'] as const) {
    checkInteger(name, limits[name], 1, MAX_STREAMS);
  }
  return limits;
}
