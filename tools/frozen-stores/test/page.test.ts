import { expect, it } from 'vitest';

import { readPage } from '../src/stores/page.ts';
import { findFrozen, thawHome } from './support.ts';

it.each(findFrozen('page'))("reads the page's preferences and drafts of %s", async (_, folder) => {
  const [home, expected] = await thawHome<object>(folder);
  expect(await readPage(home)).toMatchObject(expected);
});
