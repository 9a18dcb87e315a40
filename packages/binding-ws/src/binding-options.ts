import { fitToHeap, type Optional, type OptionNames, resolveLimits } from '@aepkit/utils';

const LIMITS = {
  /**
   * Ping interval in milliseconds (AEP-0003 §3.5).
   * @defaultValue 30_000
   */
  pingIntervalMs: 30_000,
  /**
   * How long a client may stay silent, in milliseconds. Must exceed `pingIntervalMs` (AEP-0003
   * §3.5).
   * @defaultValue 90_000
   */
  idleTimeoutMs: 90_000,
  /**
   * How long to wait for the close handshake before destroying the socket, in milliseconds.
   * @defaultValue 10_000
   */
  closeGraceMs: 10_000,
  /**
   * Maximum message size in bytes. A larger message closes the connection with 1009.
   * @defaultValue 4 MiB or `maxEventBytes`, whichever is larger
   */
  maxMessageBytes: 4_194_304,
};

/** A paused connection resumes reading once its buffers drop to this fraction of their limits. */
export const RESUME_READING_RATIO = 0.5;

/** Limits that aren't options. */
const FIXED_LIMITS = {
  helloTimeoutMs: 10_000,
  /** How long a client has to answer the extra ping that `probe` sends. */
  probeTimeoutMs: 5_000,
  /** How long a single message may take to arrive. */
  messageTimeoutMs: 60_000,
  /** How long Events wait for an overloaded backend. */
  overloadTimeoutMs: 10_000,
  maxHelloBytes: 65_536,
  /** The binding stops reading from a connection with this many queued or uncommitted bytes. */
  maxUncommittedBytes: 4_194_304,
  /** The backend stops sending to a connection with this many unsent bytes. */
  highWaterMarkBytes: 65_536,
  /** It resumes once they have dropped to this many. */
  lowWaterMarkBytes: 32_768,
  /**
   * The binding stops reading from a connection with this many unsent bytes, and sends it no
   * commands.
   */
  maxBufferedBytes: 1_048_576,
  /**
   * Combined size of all partially received messages. Beyond it, the sender that holds the most
   * bytes loses a connection, even if its message is within `maxMessageBytes`. It shrinks with a
   * small heap.
   */
  maxUnfinishedBytes: 67_108_864,
  /** A larger roster is cut short, and marked as `truncated`. */
  maxRosterBytes: 4_194_304,
  /** Connections that haven't sent `hello` yet. Each sender gets a share: see `FairBudget`. */
  maxOpening: 1_000,
  /** Unparseable messages tolerated per connection. */
  maxInvalidMessages: 16,
  maxUrlChars: 8_192,
};

/** Set a limit to `Infinity` to disable it. */
export interface WebSocketBindingOptions extends Optional<typeof LIMITS> {
  /**
   * The `identity` in the endpoint's `hello`.
   * @defaultValue the agent `aepkit`, with the endpoint's id as `instance`
   */
  readonly identity?:
    { readonly agent: string; readonly instance?: string | undefined } | undefined;
}

export const BINDING_OPTIONS: OptionNames<WebSocketBindingOptions> = { identity: true, ...LIMITS };

export type ResolvedBindingOptions = WebSocketBindingOptions &
  typeof LIMITS &
  typeof FIXED_LIMITS & { readonly maxEventBytes: number };

export function resolveBindingOptions(
  options: WebSocketBindingOptions,
  maxEventBytes: number,
): ResolvedBindingOptions {
  const maxMessageBytes = Math.max(LIMITS.maxMessageBytes, maxEventBytes);
  const limits = resolveLimits(options, { ...LIMITS, maxMessageBytes });
  if (limits.idleTimeoutMs <= limits.pingIntervalMs && limits.idleTimeoutMs !== Infinity) {
    throw new RangeError(
      'idleTimeoutMs must be longer than pingIntervalMs, or healthy connections would time out between pings',
    );
  }
  if (options.identity?.agent === '') throw new TypeError('identity.agent must not be empty');
  const maxUnfinishedBytes = fitToHeap(FIXED_LIMITS.maxUnfinishedBytes, 2 * limits.maxMessageBytes);
  return { ...options, ...limits, ...FIXED_LIMITS, maxUnfinishedBytes, maxEventBytes };
}
