import { expect, it } from 'vitest';

import manifest from '../../../package.json' with { type: 'json' };

// `pnpm add -w` writes to these fields. `.pnpmfile.mjs` says why npm must not find any.
it("the root's dependencies are all under pnpmOnly", () => {
  expect(Object.keys(manifest).filter((field) => /dependencies$/i.test(field))).toEqual([]);
});
