import { describe, expect, it } from 'vitest';

import { JsonlFollowError, type JsonlFollowErrorCode } from '../src/follow.js';
import { JsonlWriteError, type JsonlWriteErrorCode } from '../src/writer.js';
import { systemError } from './support.js';

/** Does not compile if a code is added or removed. */
const WRITE: Readonly<Record<JsonlWriteErrorCode, true>> = {
  'not-one-line': true,
  'too-large': true,
  'invalid-name': true,
  'no-space': true,
  'short-write': true,
  unwritable: true,
  'sync-failed': true,
  'rotate-failed': true,
  io: true,
  'queue-full': true,
  'broken-pipe': true,
  closed: true,
};
const FOLLOW: Readonly<Record<JsonlFollowErrorCode, true>> = {
  'not-a-file': true,
  unreadable: true,
  'invalid-position': true,
};

describe('the errors', () => {
  it('errors have a name, a code and details', () => {
    for (const code of Object.keys(WRITE) as JsonlWriteErrorCode[]) {
      const error = new JsonlWriteError(code, 'says', { path: 'p', cause: systemError('EIO') });
      expect(error).toMatchObject({
        name: 'JsonlWriteError',
        code,
        message: 'says',
        path: 'p',
        errno: 'EIO',
      });
    }
    for (const code of Object.keys(FOLLOW) as JsonlFollowErrorCode[]) {
      expect(
        new JsonlFollowError(code, 'says', { path: 'p', cause: systemError('EIO') }),
      ).toMatchObject({ name: 'JsonlFollowError', code, path: 'p', errno: 'EIO' });
    }
  });

  it('errors without a system error have neither cause nor errno', () => {
    for (const error of [new JsonlWriteError('io', 'x'), new JsonlFollowError('unreadable', 'x')]) {
      expect(['cause' in error, error.errno, error.path]).toEqual([false, undefined, undefined]);
    }
  });
});
