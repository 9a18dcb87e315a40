import { randomBytes } from 'node:crypto';

/**
 * Returns random bytes in base64url, prefixed with `aepk_`. Redaction and secret scanners recognize
 * that prefix wherever it appears.
 *
 * @param byteLength the number of random bytes, 32 by default
 */
export function createSecret(byteLength = 32): string {
  return `aepk_${randomBytes(byteLength).toString('base64url')}`;
}
