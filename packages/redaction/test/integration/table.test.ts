import { expect, it } from 'vitest';

import { buildTable } from '../../scripts/table.ts';
import { TRIGGERS } from '../../src/generated/triggers.js';
import { listSearches } from '../../src/pipeline.js';

it('ships the table that `npm run generate` would write', () => {
  const table = buildTable(listSearches().map(({ pattern }) => pattern));
  expect(JSON.stringify(table) === JSON.stringify(TRIGGERS)).toBe(true);
});
