import { type AepEvent, digest, type JsonValue } from '@aepkit/envelope';
import fc from 'fast-check';
import { expect, it } from 'vitest';

import { computeFingerprint } from '../src/stream/fingerprint.js';

const fingerprint = (data: unknown) => computeFingerprint({ data } as AepEvent, false);

it('two values have the same fingerprint exactly if they have the same digest', () => {
  // So few choices that many values are equal, or nearly.
  const { value } = fc.letrec((tie) => ({
    value: fc.oneof(
      { maxDepth: 2 },
      fc.constantFrom('', 'a', 'ab', 'a\0', '1', 'null', 1, 0, -0, null, true),
      fc.array(tie('value'), { maxLength: 2 }),
      fc.dictionary(fc.constantFrom('', 'a', 'ab'), tie('value'), { maxKeys: 2 }),
    ),
  }));
  const values = fc.sample(value, { numRuns: 5000, seed: 1 }) as JsonValue[];
  const pairs = values.map((each) => `${fingerprint(each)} ${digest(each)}`);
  const count = new Set(values.map((each) => digest(each))).size;
  expect(count).toBeGreaterThan(1000);
  expect(new Set(pairs).size).toBe(count);
  expect(new Set(values.map(fingerprint)).size).toBe(count);
});

it("changes to two members don't cancel out, even in half of the bits", () => {
  const prints = Array.from({ length: 2500 }, (_, i) =>
    fingerprint({ a: i % 50, b: Math.floor(i / 50) }),
  );
  expect(new Set(prints.map((print) => print >> 32n)).size).toBe(2500);
  expect(new Set(prints.map((print) => BigInt.asUintN(32, print))).size).toBe(2500);
});
