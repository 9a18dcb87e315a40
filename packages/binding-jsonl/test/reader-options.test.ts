import { describe, expect, it } from 'vitest';

import { JsonlReader, type JsonlReaderOptions } from '../src/reader.js';

describe('reader', () => {
  it.each<[JsonlReaderOptions]>([
    [{ maxLineBytes: 0 }],
    [{ maxLineBytes: 1.5 }],
    [{ offset: -1 }],
    [{ offset: Infinity }],
    [{ line: 0 }],
    [{ line: '1' as never }],
  ])('reader rejects %j', (options) => {
    expect(() => new JsonlReader(options)).toThrow(RangeError);
  });
});
