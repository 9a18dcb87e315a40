import fc from 'fast-check';
import { expect, it } from 'vitest';

import { Tally } from '../src/index.js';

it('finds the key that holds the most, and among equals the idlest', () => {
  const step = fc.tuple(fc.nat(12), fc.integer({ min: -4, max: 4 }));
  fc.assert(
    fc.property(fc.array(step, { size: 'large' }), (steps) => {
      const tally = new Tally<number>();
      // In order of activity.
      const amounts = new Map<number, number>();
      for (const [key, wanted] of steps) {
        const before = amounts.get(key) ?? 0;
        const amount = Math.max(0, before + wanted);
        tally.add(key, amount - before);
        if (amount >= before || amount === 0) amounts.delete(key);
        if (amount > 0) amounts.set(key, amount);

        const [largest] = [...amounts].sort((a, b) => b[1] - a[1]);
        expect(tally.largest).toBe(largest?.[0]);
        expect(tally.total).toBe([...amounts.values()].reduce((sum, each) => sum + each, 0));
      }
    }),
    { numRuns: 40 },
  );
});
