// Each hook call carries a ULID, so that the monitor stores it once even if it arrives twice.
import type { Environment } from './environment.js';

const DIGITS = '0123456789ABCDEFGHJKMNPQRSTVWXYZ';
const TIME_DIGITS = 10;
const RANDOM_DIGITS = 16;

/** Equivalent to `createId` in `@aepkit/envelope`, which takes too long to load here. */
export function createIdempotencyKey(): string {
  const time = Date.now().toString(32).padStart(TIME_DIGITS, '0');
  const timeDigits = Array.from(time, (digit) => Number.parseInt(digit, 32));
  // The key isn't a secret, so `Math.random` is good enough.
  const randomDigits = Array.from({ length: RANDOM_DIGITS }, () => Math.floor(Math.random() * 32));
  return [...timeDigits, ...randomDigits].map((digit) => DIGITS.charAt(digit)).join('');
}

/**
 * Returns the idempotency key if the launcher has already tried to send this call. The monitor
 * may have received it, so a retry has to reuse that key.
 */
export function readSentIdempotencyKey({ AEP_HOOK_KEY = '' }: Environment): string | undefined {
  return /^[0-9A-Z]{26}$/.test(AEP_HOOK_KEY) ? AEP_HOOK_KEY : undefined;
}
