// Each hook call has an idempotency key, a ULID. A collector stores a call once, even if it
// arrives twice.
import type { Environment } from './environment.js';

const DIGITS = '0123456789ABCDEFGHJKMNPQRSTVWXYZ';
const TIME_DIGITS = 10;
const RANDOM_DIGITS = 16;

/**
 * Creates the idempotency key of a hook call. `createId` of `@aepkit/envelope` does the same, but
 * takes too long to load.
 */
export function createIdempotencyKey(): string {
  const time = Date.now().toString(32).padStart(TIME_DIGITS, '0');
  const timeDigits = Array.from(time, (digit) => Number.parseInt(digit, 32));
  // It only tells duplicates apart and is not a secret, so `Math.random` is enough.
  const randomDigits = Array.from({ length: RANDOM_DIGITS }, () => Math.floor(Math.random() * 32));
  return [...timeDigits, ...randomDigits].map((digit) => DIGITS.charAt(digit)).join('');
}

/**
 * Returns the idempotency key with which the launcher has already sent this call, if it has. The
 * collector may have taken the call, so it must keep that key.
 */
export function readSentIdempotencyKey({ AEP_HOOK_KEY = '' }: Environment): string | undefined {
  return /^[0-9A-Z]{26}$/.test(AEP_HOOK_KEY) ? AEP_HOOK_KEY : undefined;
}
