import { describe, expect, it } from 'vitest';

import { JsonlFollowError } from '../src/follow.js';
import { JsonlWriteError } from '../src/writer.js';
import { systemError } from './support.js';

describe('the errors', () => {
  it('errors have a name, a code and details', () => {
    const options = { path: 'p', cause: systemError('EIO') };
    const details = { message: 'says', path: 'p', errno: 'EIO' };
    expect(new JsonlWriteError('io', 'says', options)).toMatchObject({
      name: 'JsonlWriteError',
      code: 'io',
      ...details,
    });
    expect(new JsonlFollowError('unreadable', 'says', options)).toMatchObject({
      name: 'JsonlFollowError',
      code: 'unreadable',
      ...details,
    });
  });

  it('errors without a system error have neither cause nor errno', () => {
    for (const error of [new JsonlWriteError('io', 'x'), new JsonlFollowError('unreadable', 'x')]) {
      expect(['cause' in error, error.errno, error.path]).toEqual([false, undefined, undefined]);
    }
  });
});
