import { expect, it } from 'vitest';

import { Database } from '../src/database.js';
import { deriveSome } from '../src/derive.js';
import { toBatch } from '../src/group-commit.js';
import { migrate } from '../src/migrations.js';
import { readState } from '../src/schema.js';
import { Writer } from '../src/writer.js';
import { at } from './support.js';

it('a step goes on past its time, page by page, until it may no longer overrun', () => {
  using db = new Database(':memory:');
  migrate(db, 0);
  const writer = new Writer(db, { path: ':memory:' });
  writer.commit([toBatch(Array.from({ length: 500 }, (_, seq) => at(seq)))]);
  const goal = { part: 'search', upTo: writer.offset } as const;

  const answers = [true, true, false];
  expect(deriveSome(db, goal, 0, () => answers.shift() === true)).toBe(false);
  expect(readState(db).texts).toBe(300);
  expect(deriveSome(db, goal, 0, () => true)).toBe(true);
});
