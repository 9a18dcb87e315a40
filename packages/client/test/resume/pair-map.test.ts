import { dedupeKey } from '@aepkit/envelope';
import { BoundedMap } from '@aepkit/utils';
import fc from 'fast-check';
import { expect, it } from 'vitest';

import { PairMap } from '../../src/resume/pair-map.js';

const SOURCES = ['a:', 'b:', 'c:'];
/** The last one is what `dedupeKey` returns for another pair. */
const IDS = ['1', '2', '2:b:1'];
const PAIRS = SOURCES.flatMap((source) => IDS.map((id) => ({ source, id })));

it('PairMap keeps and evicts the same as a map of whole keys, if sources share ids', () => {
  const property = fc.property(fc.array(fc.constantFrom(...PAIRS), { size: 'medium' }), (pairs) => {
    const map = new PairMap<{ source: string; index: number }>(4);
    const model = new BoundedMap<number>(4);
    for (const [index, { source, id }] of pairs.entries()) {
      map.set(id, { source, index });
      model.set(dedupeKey({ source, id }), index);
      expect(PAIRS.map((pair) => map.get(pair.source, pair.id)?.index)).toEqual(
        PAIRS.map((pair) => model.get(dedupeKey(pair))),
      );
    }
  });
  fc.assert(property, { seed: 1, numRuns: 30 });
});
