import { own } from './json.js';

/** Envelope version that this package reads and writes. */
export const AEP_VERSION = '0.1' as const;

/** All versions that this package reads. While the major version is 0, minor versions are incompatible (AEP-0001 §11). */
export const SUPPORTED_VERSIONS: readonly string[] = Object.freeze([AEP_VERSION]);

/** Whether this package reads a version, from `aep`, `AEP-Version` or `hello.versions`. */
export function isSupportedVersion(text: unknown): text is typeof AEP_VERSION {
  return text === AEP_VERSION;
}

/** Result of {@link classify}. */
export type Classification = 'event' | 'other-minor' | 'other-major' | 'not-an-event';

const VERSION = /^(0|[1-9][0-9]*)\.(0|[1-9][0-9]*)$/;

/**
 * Returns what a parsed value is, judged only by its `aep` member. Use it for streams that contain other lines besides Events.
 *
 * - `event`: version `0.1`. `validateEvent` checks whether the Event is valid.
 * - `other-minor`: another version of major 0, which this package cannot read (AEP-0001 §11).
 * - `other-major`: a version with another major number.
 * - `not-an-event`: not an object, or without a version in its own `aep` member.
 */
export function classify(value: unknown): Classification {
  const aep = own(value, 'aep');
  if (aep === AEP_VERSION) return 'event';
  if (typeof aep !== 'string') return 'not-an-event';
  const version = VERSION.exec(aep);
  if (version === null) return 'not-an-event';
  return version[1] === '0' ? 'other-minor' : 'other-major';
}
