import type { Access, Principal } from '@aepkit/access';
import type { Hub } from '@aepkit/hub';
import { resolveLimits } from '@aepkit/utils';
import { type RejectedRequest } from '@aepkit/utils/http';

/**
 * A rejected upgrade or message, without its token or content. For a message, `error` is the code
 * of the `error` frame, and `status` is the closest HTTP status.
 */
export type WsRejection = RejectedRequest;

/** Limits of the binding, with defaults. */
const LIMITS = {
  /** Time between two pings, in milliseconds (AEP-0003 §3.5). Default: 30 s. */
  pingIntervalMs: 30_000,
  /**
   * Maximum silence of a client in milliseconds. Must be longer than `pingIntervalMs` (AEP-0003
   * §3.5). Default: 90 s.
   */
  idleTimeoutMs: 90_000,
  /**
   * Time for closing a connection, in milliseconds. Then its socket is destroyed. Default: 10 s.
   */
  closeGraceMs: 10_000,
  /**
   * Maximum size of a text message in bytes. Larger ones close the connection with 1009. Default: 4
   * MiB, or `maxEventBytes` if that is more.
   */
  maxMessageBytes: 4_194_304,
  /** Maximum size of an Event in bytes. Larger ones get `invalid-event`. Default: 1 MiB. */
  maxEventBytes: 1_048_576,
};

/** Limits that are not options. */
const FIXED_LIMITS = {
  helloTimeoutMs: 10_000,
  /**
   * Maximum silence of a client after `probe`, an extra ping that checks whether it is still there.
   */
  probeTimeoutMs: 5_000,
  /** Time for one message to arrive. */
  messageTimeoutMs: 60_000,
  /** How long Events wait for an overloaded hub. */
  overloadTimeoutMs: 10_000,
  maxHelloBytes: 65_536,
  /** The binding stops reading from a connection with this many queued or uncommitted bytes. */
  maxUncommittedBytes: 4_194_304,
  /** The hub stops sending to a connection with this many unsent bytes. */
  highWaterMarkBytes: 65_536,
  /**
   * The binding stops reading from a connection with this many unsent bytes, and sends it no
   * commands.
   */
  maxBufferedBytes: 1_048_576,
  /**
   * Total size of all incomplete messages. Above it, the connections with the largest ones are
   * closed, whatever `maxMessageBytes` allows.
   */
  maxUnfinishedBytes: 67_108_864,
  /**
   * Maximum size of the answer to a roster request. If the roster is larger, the client gets
   * `limit-exceeded`.
   */
  maxRosterBytes: 4_194_304,
  /** Number of connections without a `hello`. */
  maxOpening: 1_000,
  /** Number of unreadable messages per connection. */
  maxInvalidMessages: 16,
  maxUrlChars: 8_192,
};

/** An unexpected error that ended a connection, for the app's log. */
export interface WsIncident {
  /** Id of the connection in the hub. */
  readonly connection: string;
  readonly error: unknown;
}

/** Options of {@link webSocketBinding}. `Infinity` turns a limit off. */
export interface WebSocketBindingOptions extends Partial<Readonly<typeof LIMITS>> {
  readonly hub: Pick<Hub, 'connect' | 'ingest' | 'info'>;
  /** Decides who may connect, and from which web pages. */
  readonly access: Pick<Access, 'authenticate'>;
  /**
   * `identity` in the endpoint's `hello`. Default: agent `aepkit`, with the hub's id as the
   * instance.
   */
  readonly identity?: { readonly agent: string; readonly instance?: string };
  /** Called for each rejected upgrade, and each message with its caller. Exceptions are ignored. */
  readonly onRejection?: (rejection: WsRejection, caller?: Principal) => void;
  /** Called for each connection that ended with `internal-error`. Exceptions are ignored. */
  readonly onIncident?: (incident: WsIncident) => void;
}

/** {@link WebSocketBindingOptions} with defaults. */
export type ResolvedBindingOptions = WebSocketBindingOptions & typeof LIMITS & typeof FIXED_LIMITS;

/** Adds defaults. Throws `RangeError` or `TypeError` for invalid options. */
export function resolveBindingOptions(options: WebSocketBindingOptions): ResolvedBindingOptions {
  const limits = resolveLimits(options, LIMITS);
  if (options.maxMessageBytes === undefined) {
    limits.maxMessageBytes = Math.max(limits.maxMessageBytes, limits.maxEventBytes);
  }
  if (limits.idleTimeoutMs <= limits.pingIntervalMs && limits.idleTimeoutMs !== Infinity) {
    throw new RangeError(
      'idleTimeoutMs must be longer than pingIntervalMs, because healthy connections would end between two pings',
    );
  }
  if (options.identity?.agent === '') throw new TypeError('identity.agent must not be empty');
  return { ...options, ...limits, ...FIXED_LIMITS };
}
