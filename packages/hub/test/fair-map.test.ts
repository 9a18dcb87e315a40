import { expect, it } from 'vitest';

import { FairMap } from '../src/fair-map.js';

const keysOf = (map: FairMap<unknown>) => Array.from(map.entries(), ([key]) => key).sort();

it('breaks a tie in the same way after it has been rebuilt from its entries', () => {
  const [old, rebuilt] = [new FairMap<string>(4), new FairMap<string>(4)];
  for (const key of ['a1', 'a2', 'k1', 'k2', 'a2']) old.set(key, key.charAt(0), key.charAt(0));
  for (const [key, sender] of old.entries()) rebuilt.set(key, sender, sender);
  for (const map of [old, rebuilt]) {
    map.set('z1', 'z', 'z');
    expect(keysOf(map)).toEqual(['a1', 'a2', 'k2', 'z1']);
  }
});

it("prunes each sender's oldest entries", () => {
  const map = new FairMap<number>(10);
  for (const [age, key] of ['a1', 'z1', 'a2', 'k1', 'k2', 'a3'].entries()) {
    map.set(key, age, key.charAt(0));
  }
  map.prune((age) => age < 4);
  expect(keysOf(map)).toEqual(['a3', 'k2']);
});
