import { expect, inject, it } from 'vitest';

import { RECIPES } from '../src/recipes.js';
import { startRecipe } from '../src/try-recipe.js';

const lab = inject('lab');

it.each([...RECIPES.keys()])('the recipe %s takes an Event, and streams its text', async (name) => {
  await using server = await startRecipe(lab, name);
  expect(await server.send()).toBe(202);
  expect(await server.read()).toContain('Hello');
});

it('the recipe with a login rejects a stranger, and a user without the right', async () => {
  await using server = await startRecipe(lab, 'Your own login');
  expect(await server.send('login=guessed')).toBe(401);
  expect(await server.send('login=cookie-of-ada')).toBe(403);
  await server.send();
  expect(await server.read('')).not.toContain('Hello');
  expect(await server.read('login=cookie-of-ada')).toContain('Hello');
});
