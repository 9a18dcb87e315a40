// `JSON.parse` rounds integers beyond ±(2^53−1), so their exact values are read from the text.
import type { PathSegment } from '@aepkit/utils';

import { inspectText } from './inspect-text.js';

/** A number that `JSON.parse` rounds to an integer. */
interface UnsafeInteger {
  readonly path: readonly PathSegment[];
  /** The exact value, or `undefined` if the number has a fraction. */
  readonly integer: bigint | undefined;
}

/** Returns all numbers of a JSON text that are beyond ±(2^53−1), with their exact values. */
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
  if (/[1-9]/.test(digits.slice(decimalPoint))) return undefined;
  const firstNonZero = digits.search(/[1-9]/);
  return BigInt(sign + digits.padEnd(decimalPoint, '0').slice(firstNonZero, decimalPoint));
}
