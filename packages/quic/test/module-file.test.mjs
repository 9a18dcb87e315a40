import '@aepkit/testkit/home-guard';

import { expect, it } from 'vitest';

import { hashSources } from '../scripts/sources.mjs';
import { SOURCES_HASH } from '../src/module-file.js';

it('the package looks in the cache for a module of the current sources', () => {
  expect(SOURCES_HASH).toBe(hashSources());
});
