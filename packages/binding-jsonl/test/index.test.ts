import { expect, it } from 'vitest';

import * as jsonl from '../src/index.js';

it('the root entry only reads, writes and follows', () => {
  expect(Object.keys(jsonl).sort()).toEqual([
    'JsonlFollowError',
    'JsonlLog',
    'JsonlOutput',
    'JsonlReader',
    'JsonlWriteError',
    'JsonlWriter',
    'followJsonl',
    'logPath',
    'readJsonl',
  ]);
});
