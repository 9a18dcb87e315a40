// The aepkit extension for reading sessions by prefix, specified in spec/aepkit-prefixes.md.
import { normalizePrefix } from '@aepkit/envelope/internal';
import { isNonEmptyString } from '@aepkit/utils';

/** The extension's name in `capabilities.experimental`, `subscribe` frames and SSE queries. */
export const PREFIXES = 'aepkit.prefixes';

/** Each Event that a subscription might want is compared with all of its prefixes. */
const MAX_PREFIXES = 100;

/** What {@link parsePrefixes} accepts, for error messages. */
// eslint-disable-next-line @typescript-eslint/no-inferrable-types -- isolatedDeclarations needs it
export const PREFIXES_SHAPE: string = `a list of 1 to ${MAX_PREFIXES} non-empty strings`;

/** Returns the prefixes normalized, or `undefined` if they're malformed. */
export function parsePrefixes(value: unknown): string[] | undefined {
  if (!Array.isArray(value) || value.length === 0 || value.length > MAX_PREFIXES) return undefined;
  const prefixes = value.filter(isNonEmptyString).filter((prefix) => prefix.isWellFormed());
  if (prefixes.length < value.length) return undefined;
  return prefixes.map(normalizePrefix);
}
