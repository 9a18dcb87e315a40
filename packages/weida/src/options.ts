import type { Identity } from '@aepkit/quic';
import { checkInteger, resolveLimits } from '@aepkit/utils';
import {
  type Authorization,
  BACKPRESSURE,
  type ConnectionLimits,
  DEFAULT_CONNECTION_LIMITS,
  DEFAULT_RUNTIME_LIMITS,
  type GuaranteeSet,
  type HelloOptions,
  ORDERING,
  type RuntimeLimits,
} from '@aepkit/weida-codec';

import type { WeidaError } from './errors.js';

type ConnectionLimit =
  | 'maxHeaderBytes'
  | 'maxHeaderStreams'
  | 'headerTimeoutMs'
  | 'helloTimeoutMs'
  | 'idleTimeoutMs'
  | 'maxLocalStreams';
type QuicLimit =
  | 'maxConcurrentUniStreams'
  | 'maxConcurrentBidiStreams'
  | 'streamReceiveWindowBytes'
  | 'connectionReceiveWindowBytes'
  | 'keepAliveMs';
type PatternLimit = 'maxSubscriptions' | 'subscriberBufferBytes' | 'maxParkedReverse';

/** The limits of weida §10. The README lists their defaults. */
export type Limits = Pick<
  ConnectionLimits & RuntimeLimits,
  ConnectionLimit | QuicLimit | PatternLimit | keyof RuntimeLimits
>;

/** Options of both `serve` and `connect`. */
export interface CommonOptions extends Partial<Limits> {
  /**
   * Keeps the newest publication of each topic for a subscriber that cannot take it yet (weida
   * §6.5). Both sides must set it. Default: false.
   */
  readonly coalesce?: boolean | undefined;
  /** Our key for `weida://`. A server needs one, and a client if the server asks for it. */
  readonly identity?: Identity | undefined;
  /**
   * Called for errors that no call can throw, such as a failed handler, a hostile peer or a lost
   * push. It must not throw.
   */
  readonly onError?: ((error: WeidaError) => void) | undefined;
}

/**
 * A client's authenticated identity: its user on a Unix socket, or its key over QUIC. A QUIC client
 * without a key has the fingerprint `undefined`.
 */
export type Caller =
  | { readonly uid: number; readonly gid: number; readonly fingerprint?: undefined }
  | {
      readonly fingerprint: string | undefined;
      readonly uid?: undefined;
      readonly gid?: undefined;
    };

/**
 * Decides whether a client may use a path. `hidden` responds as if the path did not exist. `caller`
 * is `undefined` only for `weida+inproc://`.
 */
export type Authorize = (caller: Caller | undefined, path: string) => Authorization;

/** Options of `serve`. */
export interface ServeOptions extends CommonOptions {
  /** Default: every client that can connect may use every path. */
  readonly authorize?: Authorize | undefined;
  /**
   * Who may connect to `weida://`: the keys with these fingerprints, `any-key`, or `anyone`, even
   * without a key. A function decides for each handshake. Default: `anyone` on loopback. Other
   * addresses have no default.
   */
  readonly clients?:
    readonly string[] | ((fingerprint: string) => boolean) | 'any-key' | 'anyone' | undefined;
  /** Permissions of the socket file. Default: `0o600`, so only its owner can connect. */
  readonly socketMode?: number | undefined;
}

/**
 * A change in the connection for one path or subscription. `disconnected` also reports each failed
 * attempt.
 */
export type Status =
  | { readonly type: 'connected'; readonly path: string }
  | { readonly type: 'disconnected'; readonly path: string; readonly error: WeidaError };

/** Options of `connect`. */
export interface ConnectOptions extends CommonOptions {
  /**
   * If false, calls fail instead of waiting for the server, and a subscription ends with its
   * connection. Default: true.
   */
  readonly reconnect?: boolean | undefined;
  /**
   * Numbers pushes and publications. `detect` sets `message.missed`. `reassemble` also restores
   * their order. Default: no numbers.
   */
  readonly ordering?: 'detect' | 'reassemble' | undefined;
  /** The user that the server of a Unix socket must run as. Default: any user. */
  readonly serverUid?: number | undefined;
  /** Called when a connection starts or ends. It must not throw. */
  readonly onStatus?: ((status: Status) => void) | undefined;
}

/**
 * Everything that a server or client was started with: its checked limits, its guarantees, and the
 * other options.
 */
export interface Settings extends Limits {
  /** The guarantees that this side announces when a connection starts. */
  readonly guarantees: Pick<HelloOptions, 'offered' | 'required'>;
  readonly options: ServeOptions & ConnectOptions;
}

const ORDERINGS = {
  none: ORDERING.none,
  detect: ORDERING.perProducerDetect,
  reassemble: ORDERING.perProducerReassemble,
};

/** Default time for a call and for `drain`, in milliseconds. */
export const DEFAULT_TIMEOUT_MS = 30_000;

/**
 * Returns the settings, with a default for each missing limit. Throws `RangeError` for an invalid
 * limit.
 */
export function resolveSettings(
  options: Settings['options'],
  guarantees: Settings['guarantees'],
): Settings {
  // `maxParkedReverse` is the only limit that can be 0, so it has its own check below.
  const { maxParkedReverse: wanted, ...others } = options;
  const limits = resolveLimits(others, { ...DEFAULT_CONNECTION_LIMITS, ...DEFAULT_RUNTIME_LIMITS });
  // `FrameReader` accepts at most 2^30. Without this check, a larger value would throw only when a
  // peer connects.
  checkInteger('maxHeaderBytes', limits.maxHeaderBytes, 1, 2 ** 30);
  // The sockets that a subscriber opens in advance ("parks") count as streams. One stream must
  // remain for SUBSCRIBE.
  const most = checkInteger('maxLocalStreams', limits.maxLocalStreams, 1) - 1;
  const maxParkedReverse = checkInteger(
    'maxParkedReverse',
    wanted ?? Math.min(limits.maxParkedReverse, most),
    0,
    most,
  );
  return { ...limits, maxParkedReverse, guarantees, options };
}

/** Returns the guarantees that a side offers. Throws `RangeError` for an invalid ordering. */
export function toGuarantees(
  { coalesce }: CommonOptions,
  ordering: 'none' | 'detect' | 'reassemble' = 'none',
): GuaranteeSet {
  if (!Object.hasOwn(ORDERINGS, ordering)) {
    throw new RangeError('ordering must be detect or reassemble');
  }
  if (coalesce && ordering === 'reassemble') {
    throw new RangeError(
      'coalesce drops messages that reassemble would wait for. Set ordering to detect',
    );
  }
  return {
    ordering: ORDERINGS[ordering],
    backpressure: coalesce ? BACKPRESSURE.coalesce : BACKPRESSURE.block,
  };
}
