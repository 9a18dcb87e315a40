import { expect, inject, it } from 'vitest';

import { RECIPES } from '../src/recipes.js';
import { startRecipe } from '../src/try-recipe.js';

const lab = inject('lab');

it.each([...RECIPES.keys()])('the recipe %s takes an Event, and streams its text', async (name) => {
  await using server = await startRecipe(lab, name);
  expect(await server.send()).toBe(202);
  expect(await server.read()).toContain('Hello');
});
