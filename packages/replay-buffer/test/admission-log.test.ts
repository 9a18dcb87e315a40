import fc from 'fast-check';
import { expect, it } from 'vitest';

import { AdmissionLog } from '../src/admission-log.js';

it('AdmissionLog finds the next stored item, whichever were removed in between', () => {
  const range = fc.record({ from: fc.nat(400), count: fc.nat(300) });
  fc.assert(
    fc.property(
      fc.integer({ min: 1, max: 400 }),
      fc.array(range, { maxLength: 6 }),
      fc.nat(420),
      fc.nat(420),
      (count, gone, offset, upTo) => {
        const log = new AdmissionLog();
        let held = Array.from({ length: count }, (_, i) => ({ offset: i + 1 }));
        for (const item of held) log.add(item);
        for (const { from, count: length } of gone) {
          const isGone = (item: { readonly offset: number }): boolean =>
            item.offset >= from && item.offset < from + length;
          for (const item of held.filter(isGone)) log.remove(item);
          held = held.filter((item) => !isGone(item));
        }
        expect(log.size).toBe(held.length);
        expect(log.after(offset, upTo)).toBe(
          held.find((item) => item.offset > offset && item.offset <= upTo),
        );
      },
    ),
  );
});
