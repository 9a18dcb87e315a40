import { expect, it } from 'vitest';

import { StoredIds } from '../src/stored-ids.js';

it('finds the last message of each id, in any order of ids, as the window slides', () => {
  let state = 1;
  const random = (limit: number): number => (state = (state * 48_271) % 2_147_483_647) % limit;
  const toId = (number: number): string => String(number).padStart(4, '0');
  const ids = new StoredIds();
  const window: { seq: number; source: string; stored: string[] }[] = [];
  for (let seq = 1; seq < 600; seq += 1) {
    const source = `s${random(3)}`;
    const stored = [...new Set([seq + 20, seq + random(20), seq + random(20)].map(toId))];
    for (const id of stored) ids.add(source, id, seq);
    window.push({ seq, source, stored });
    for (const oldest of window.splice(0, window.length - 1 - random(200))) {
      ids.delete(oldest.source, oldest.stored, oldest.seq);
    }
    const asked = Array.from({ length: 60 }, (_, back) => toId(seq + 21 - back));
    const findInWindow = (id: string) =>
      window.findLast((each) => each.source === source && each.stored.includes(id))?.seq;
    expect(asked.map((id) => ids.find({ source, id }))).toEqual(asked.map(findInWindow));
  }
});
