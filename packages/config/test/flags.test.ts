import { expect, it } from 'vitest';

import { findSplitSecret } from '../src/flags.js';

it.each(['--redact-env correct horse battery', '--redact-env=correct horse'])(
  'the words of %s are refused without being quoted',
  (line) => {
    expect(findSplitSecret(line.split(' '))).toBe(
      '--redact-env is followed by several words, but takes one value',
    );
  },
);

it.each(['relay --redact-env=A --port 1', 'relay --redact-env A', '-- --redact-env=A b'])(
  '%s has no split secret',
  (line) => {
    expect(findSplitSecret(line.split(' '))).toBeUndefined();
  },
);
