import { expect, it } from 'vitest';

import { HubError } from '../src/index.js';

it('HubError has code, detail and index', () => {
  const cause = new Error('below');
  const error = new HubError('command-refused', 'why', {
    index: 3,
    cause,
    refusal: { type: 'refused', code: 'no-route', detail: 'why' },
  });
  expect(error).toBeInstanceOf(Error);
  expect(error).toMatchObject({
    name: 'HubError',
    code: 'command-refused',
    detail: 'why',
    index: 3,
    cause,
    refusal: { code: 'no-route' },
  });
  expect(error.message).toBe('command-refused: why');
  expect('cause' in new HubError('closing', 'x')).toBe(false);
});
