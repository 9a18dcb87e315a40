import { checkInteger, resolveLimits } from '@aepkit/envelope/internal';
import { BACKPRESSURE, type ConnectionLimits, DEFAULT_CONNECTION_LIMITS, DEFAULT_RUNTIME_LIMITS, type GuaranteeSet, ORDERING, type RuntimeLimits } from '@aepkit/weida-codec';

import { type WeidaError } from './errors.js';

type ConnectionLimit = 'maxHeaderBytes' | 'maxHeaderStreams' | 'headerTimeoutMs' | 'helloTimeoutMs' | 'idleTimeoutMs' | 'maxLocalStreams';
type PatternLimit = 'maxSubscriptions' | 'subscriberBufferBytes' | 'maxParkedReverse' | 'endpointQueue';

/** The limits of weida §10 that apply to local transports. The README lists their defaults. */
export type Limits = Pick<ConnectionLimits & RuntimeLimits, ConnectionLimit | PatternLimit | 'maxConnections' | 'shutdownTimeoutMs'>;

/** Options of both `serve` and `connect`. */
export interface CommonOptions extends Partial<Limits> {
  /** Keeps the newest publication of each topic for a subscriber that cannot take it yet (weida §6.5). Both sides must set it. Default: false. */
  readonly coalesce?: boolean | undefined;
  /** Called for errors that no call can throw, such as a failed handler, a hostile peer or a lost push. It must not throw. */
  readonly onError?: ((error: WeidaError) => void) | undefined;
}

const ORDERINGS = { none: ORDERING.none, detect: ORDERING.perProducerDetect, reassemble: ORDERING.perProducerReassemble };

/** Default time for a call and for `drain`, in milliseconds. */
export const DEFAULT_TIMEOUT_MS = 30_000;

/** Returns the limits with their defaults. Throws `RangeError` for an invalid one. */
export function limitsOf(options: Partial<Limits>): Limits {
  const { maxParkedReverse, ...others } = options;
  const limits = resolveLimits(others, { ...DEFAULT_CONNECTION_LIMITS, ...DEFAULT_RUNTIME_LIMITS });
  checkInteger('maxHeaderBytes', limits.maxHeaderBytes, 1, 2 ** 30);
  // One stream must remain for SUBSCRIBE.
  const maxParked = checkInteger('maxLocalStreams', limits.maxLocalStreams, 1) - 1;
  return { ...limits, maxParkedReverse: checkInteger('maxParkedReverse', maxParkedReverse ?? Math.min(limits.maxParkedReverse, maxParked), 0, maxParked) };
}

/** Returns the guarantees that a side offers. Throws `RangeError` for an invalid ordering. */
export function guaranteesOf({ coalesce }: CommonOptions, ordering: 'none' | 'detect' | 'reassemble' = 'none'): GuaranteeSet {
  if (!Object.hasOwn(ORDERINGS, ordering)) throw new RangeError('ordering must be detect or reassemble');
  if (coalesce && ordering === 'reassemble') throw new RangeError('coalesce drops messages that reassemble would wait for. Set ordering to detect');
  return { ordering: ORDERINGS[ordering], backpressure: coalesce ? BACKPRESSURE.coalesce : BACKPRESSURE.block };
}
