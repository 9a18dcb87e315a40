// `JSON.parse` rounds integers beyond ±(2^53−1), so their exact values are read from the text.
import type { PathSegment } from '@aepkit/utils';

import { inspectText } from './inspect-text.js';

/** A number that `JSON.parse` rounds to an integer. */
interface UnsafeInteger {
  readonly path: readonly PathSegment[];
  /** The exact value, or `undefined` if the number has a fraction. */
  readonly integer: bigint | undefined;
}

/**
 * Returns the numbers of a JSON text that parse as finite, but beyond ±(2^53−1). The search ends at
 * a problem, so the text must have passed `rejectHiddenProblems` with the same `payload`.
 */
export function unsafeIntegers(text: string, payload?: string): UnsafeInteger[] {
  const integers: UnsafeInteger[] = [];
  const onNumber = (path: readonly PathSegment[], token: string): void => {
    const double = Number(token);
    if (!Number.isFinite(double) || Math.abs(double) <= Number.MAX_SAFE_INTEGER) return;
    integers.push({ path: [...path], integer: exactInteger(token) });
  };
  inspectText(text, Infinity, { payload, onNumber });
  return integers;
}

const NON_ZERO_DIGIT = /[1-9]/;
const NUMBER =
  /^(?<sign>-?)(?<integer>[0-9]+)(?:\.(?<fraction>[0-9]+))?(?:[eE](?<exponent>[+-]?[0-9]+))?$/;

/**
 * Returns the exact value of a JSON number, or `undefined` if it isn't an integer. The number must
 * be finite as a double, which limits the result to 309 digits, and its magnitude at least 1.
 */
function exactInteger(token: string): bigint | undefined {
  const parts = NUMBER.exec(token)?.groups ?? {};
  const { sign = '', integer = '', fraction = '', exponent = '0' } = parts;
  const digits = integer + fraction;
  const decimalPoint = integer.length + Number(exponent);
  const hasFraction = NON_ZERO_DIGIT.test(digits.slice(decimalPoint));
  if (hasFraction) return undefined;
  const firstNonZero = digits.search(NON_ZERO_DIGIT);
  return BigInt(sign + digits.padEnd(decimalPoint, '0').slice(firstNonZero, decimalPoint));
}
