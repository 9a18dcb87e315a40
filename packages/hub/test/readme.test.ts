import { readFileSync } from 'node:fs';

import { expect, it } from 'vitest';

it('README explains the unit of replay.buffer [B-098]', () => {
  const readme = readFileSync(new URL('../README.md', import.meta.url), 'utf8');
  expect(readme).toContain('counts positions per session');
});
