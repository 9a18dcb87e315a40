import { hash } from 'node:crypto';

const DIGEST_CHARS = 22;

/** Returns a short SHA-256 digest, for saving a value that only needs to be compared. */
export function digest(...parts: readonly unknown[]): string {
  return hash('sha256', JSON.stringify(parts), 'base64url').slice(0, DIGEST_CHARS);
}
