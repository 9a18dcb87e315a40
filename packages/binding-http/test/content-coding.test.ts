import { describe, expect, it } from 'vitest';

import { parseContentEncoding } from '../src/content-headers.js';

describe('parseContentEncoding', () => {
  it.each([
    [undefined, undefined],
    ['', undefined],
    ['identity', undefined],
    ['gzip', 'gzip'],
    ['GZIP', 'gzip'],
    [' x-gzip ', 'gzip'],
    ['deflate', 'deflate'],
    ['br', 'br'],
  ])('parseContentEncoding reads %j as %s', (header, coding) => {
    expect(parseContentEncoding(header)).toBe(coding);
  });

  it.each([
    ['gzip, gzip'],
    ['gzip, br'],
    ['zstd'],
    ['compress'],
    ['identity, gzip'],
    ['__proto__'],
    ['constructor'],
  ])('parseContentEncoding rejects %j with 415 and lists the supported codings', (header) => {
    const error = {
      status: 415,
      code: 'unsupported-content-encoding',
      headers: { 'accept-encoding': 'gzip, deflate, br' },
    };
    expect(() => parseContentEncoding(header)).toThrow(expect.objectContaining(error) as Error);
  });
});
