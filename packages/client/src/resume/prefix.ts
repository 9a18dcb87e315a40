import { parsePrefixes, PREFIXES_SHAPE } from '@aepkit/binding/internal';
import { hasSessionPrefix } from '@aepkit/envelope/internal';

/** The sessions that the `prefix` option selects. */
export interface PrefixSelection {
  /** For the request. */
  readonly prefixes: readonly string[];
  /** An endpoint may ignore the request, so check whatever it sends (spec/aepkit-prefixes.md). */
  readonly covers: (session: string | undefined) => boolean;
}

/** @throws TypeError if the option is invalid */
export function selectByPrefix(prefix: unknown): PrefixSelection | undefined {
  if (prefix === undefined) return undefined;
  const prefixes = [prefix].flat();
  const parsed = parsePrefixes(prefixes);
  if (parsed === undefined) {
    throw new TypeError(`prefix must be a string such as 'cust-7', or ${PREFIXES_SHAPE}`);
  }
  return {
    prefixes: prefixes.map(String),
    covers: (session) => hasSessionPrefix(session, parsed),
  };
}
