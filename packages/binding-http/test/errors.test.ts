import { describe, expect, it } from 'vitest';

import { DiscoverError, HttpEmitError } from '../src/client.js';

describe('the errors', () => {
  it('HttpEmitError and DiscoverError have name, code and details', () => {
    expect(new HttpEmitError('invalid-event', 'says', { status: 400, cause: 1 })).toMatchObject({
      name: 'HttpEmitError',
      code: 'invalid-event',
      message: 'says',
      status: 400,
      accepted: 0,
      attempts: 0,
      cause: 1,
    });
    expect(new DiscoverError('not-found', 'says', { status: 404 })).toMatchObject({
      name: 'DiscoverError',
      code: 'not-found',
      status: 404,
    });
  });

  it('errors without a cause have none', () => {
    expect('cause' in new HttpEmitError('aborted', 'x')).toBe(false);
    expect('cause' in new DiscoverError('aborted', 'x')).toBe(false);
  });
});
