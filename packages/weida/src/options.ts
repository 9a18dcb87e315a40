import { checkInteger, resolveLimits } from '@aepkit/envelope/internal';
import { type ConnectionLimits, DEFAULT_CONNECTION_LIMITS, DEFAULT_RUNTIME_LIMITS, type RuntimeLimits } from '@aepkit/weida-codec';

import { type WeidaError } from './errors.js';

type ConnectionLimit = 'maxHeaderBytes' | 'maxHeaderStreams' | 'headerTimeoutMs' | 'helloTimeoutMs' | 'idleTimeoutMs' | 'maxLocalStreams';
type PatternLimit = 'maxSubscriptions' | 'subscriberBufferBytes' | 'maxParkedReverse' | 'endpointQueue';

/** The limits of weida §10 that apply to local transports. The README lists their defaults. */
export type Limits = Pick<ConnectionLimits & RuntimeLimits, ConnectionLimit | PatternLimit | 'maxConnections' | 'shutdownTimeoutMs'>;

/** Options of both `serve` and `connect`. */
export interface CommonOptions extends Partial<Limits> {
  /** Called for errors that no call can throw, such as a failed handler, a hostile peer or a lost push. It must not throw. */
  readonly onError?: ((error: WeidaError) => void) | undefined;
}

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
