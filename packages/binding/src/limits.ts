import { defaultBufferBytes, type Optional, resolveLimits } from '@aepkit/utils';

/**
 * The default limits on incoming Events, for every binding. If an endpoint has a setting of the
 * same name, such as `max-body-bytes` for `maxBodyBytes`, it applies without any further wiring.
 */
export const LIMITS = {
  /**
   * Maximum Event size in bytes.
   * @defaultValue 1 MiB
   */
  maxEventBytes: 1_048_576,
  /**
   * Maximum size of a request's body in bytes, both before and after decompression.
   * @defaultValue 16 MiB
   */
  maxBodyBytes: 16_777_216,
  /**
   * Maximum Events per request. Blank lines are counted separately, against the same limit.
   * @defaultValue 10_000
   */
  maxBatchEvents: 10_000,
  /**
   * Maximum sessions per request. Each one lengthens the commit, which blocks all other senders.
   * @defaultValue 500
   */
  maxBatchSessions: 500,
  /**
   * Maximum combined size of all bodies in flight, in bytes. Beyond it, requests get a 503.
   * @defaultValue 256 MiB, or a quarter of a smaller heap, though it leaves room for two bodies
   */
  // eslint-disable-next-line @typescript-eslint/no-unnecessary-type-assertion -- for the .d.ts
  maxPendingBytes: /* @__PURE__ */ defaultBufferBytes() as number,
  /**
   * Timeout for receiving a body, in milliseconds. Slower requests get a 408.
   * @defaultValue 60_000
   */
  bodyTimeoutMs: 60_000,
};

/** Limits on incoming Events. `Infinity` disables one. */
export type Limits = Readonly<typeof LIMITS>;

/**
 * Picks the limits from some options, and fills in the defaults.
 *
 * @throws RangeError if one is invalid
 */
export function toLimits(options: Optional<Limits>): Limits {
  const { maxBodyBytes } = resolveLimits(options, LIMITS);
  // A compressed body is charged twice. If it could never fit, its sender would retry for ever.
  const maxPendingBytes = defaultBufferBytes(2 * maxBodyBytes);
  const limits = resolveLimits(options, { ...LIMITS, maxPendingBytes });
  // The budget only has to fit one Event, so you can disable `maxBodyBytes` and still bound memory
  // with `maxPendingBytes`.
  if (limits.maxPendingBytes < Math.min(limits.maxBodyBytes, limits.maxEventBytes)) {
    throw new RangeError('maxPendingBytes must be large enough for one Event');
  }
  return limits;
}
