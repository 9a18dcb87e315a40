import { randomBytes } from 'node:crypto';

/**
 * Returns random bytes in base64url, prefixed with `aepk_`. Redaction and secret scanners recognize
 * that prefix wherever it appears.
 */
export function createSecret(bytes = 32): string {
  return `aepk_${randomBytes(bytes).toString('base64url')}`;
}
