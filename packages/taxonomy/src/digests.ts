// Digests are computed before redaction (AEP-0003 §9.3), so anyone who knows the rest of a command
// could brute-force its password. The formula is fixed but digests are optional, so we omit them
// for content that contains a secret.
import type { JsonValue } from '@aepkit/envelope';
import { ignoreErrors, isObject, own } from '@aepkit/utils';

import { ELLIPSIS, type Redactor } from './redactor.js';

/** The redaction placeholder (AEP-0003 §9.4a). */
const SECRET = '[REDACTED:secret]';
/** Maximum length of JSON text that is searched for secrets, so that the work is bounded. */
const MAX_CHARS = 1024 ** 2;

/**
 * Whether a digest of this content could leak a secret. Fails closed: it's also true if the
 * redactor throws, or if the content is too large to search (over 1 MiB of JSON).
 *
 * @param redacted the already redacted content, which saves a second pass unless it was truncated
 */
export function mayHaveSecret(
  content: JsonValue,
  redactor: Redactor,
  redacted?: JsonValue,
): boolean {
  const redactedJson = redacted === undefined ? ELLIPSIS : JSON.stringify(redacted);
  if (redactedJson.includes(SECRET)) return true;
  if (!redactedJson.includes(ELLIPSIS)) return false;

  if (JSON.stringify(content).length > MAX_CHARS) return true;
  const limited = redactor.limitedTo?.(MAX_CHARS) ?? redactor;
  return ignoreErrors(() => JSON.stringify(limited.value(content)))?.includes(SECRET) ?? true;
}

/**
 * Returns the names of the digests to drop from a payload in which secrets were replaced. One only
 * stays if its content is there, and unchanged.
 */
export function findStaleDigests(before: unknown, after: unknown): string[] {
  return Object.keys(isObject(after) ? after : {}).filter((name) => {
    if (!name.endsWith('_digest')) return false;
    const base = name.slice(0, -'_digest'.length);
    const [original, replaced] = [before, after].map((payload) =>
      JSON.stringify({ text: own(payload, base), redacted: own(payload, `${base}_redacted`) }),
    );
    return original === '{}' || original !== replaced;
  });
}
