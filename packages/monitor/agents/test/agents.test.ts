import '@aepkit/testkit/home-guard';

import { expect, it } from 'vitest';

import { AGENTS } from '../src/index.js';

it('AGENTS lists each adapter under the name that it gives its Events', async () => {
  for (const [name, load] of AGENTS) expect((await load()).adapter.agent).toBe(name);
});

it("AGENTS doesn't take an inherited property for an agent", () => {
  expect(AGENTS.get('constructor')).toBeUndefined();
});
