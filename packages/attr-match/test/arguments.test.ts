import { expect, it } from 'vitest';

import { compileFilter, parseFilter } from '../src/index.js';

it.each<[string, () => unknown, string]>([
  ['parseFilter of an object', () => parseFilter({} as never), 'use compileFilter'],
  [
    'explain of a wire Event',
    () => compileFilter({}).explain({ event: {}, json: '{}' }),
    'the Event itself',
  ],
])('%s gets a TypeError that says what to pass', async (_mistake, call, advice) => {
  const result = Promise.resolve().then(call);
  await expect(result).rejects.toThrow(TypeError);
  await expect(result).rejects.toThrow(advice);
});
