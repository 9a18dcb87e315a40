// A digest is taken before redaction (AEP-0003 §9.3). So a reader who knows the rest of a command
// can try all passwords until the digest fits. The formula is fixed, but the members are optional:
// content with a secret gets none.
import type { JsonValue } from '@aepkit/envelope';
import { ignoreErrors } from '@aepkit/utils';

import { ELLIPSIS, type Redactor } from './redactor.js';

/** Placeholder of a secret (AEP-0003 §9.4a). */
const SECRET = '[REDACTED:secret]';
/** Maximum length of JSON text that is searched for secrets, so that the work is bounded. */
const MAX_CHARS = 1024 ** 2;

/**
 * Returns whether the digest of content could give a secret away. True if the pipeline finds one,
 * if it fails, and for more than 1 MiB of JSON text, which is not searched.
 *
 * @param redacted the same content after redaction, if the caller has it. Unless it was cut, that
 *   saves a second run of the pipeline
 */
export function mayHaveSecret(
  content: JsonValue,
  redactor: Redactor,
  redacted?: JsonValue,
): boolean {
  const shown = redacted === undefined ? ELLIPSIS : JSON.stringify(redacted);
  if (shown.includes(SECRET)) return true;
  if (!shown.includes(ELLIPSIS)) return false;

  if (JSON.stringify(content).length > MAX_CHARS) return true;
  return ignoreErrors(() => JSON.stringify(redactor.value(content)))?.includes(SECRET) ?? true;
}
