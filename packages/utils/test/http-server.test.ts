import { describe, expect, it } from 'vitest';

import { queryParameters } from '../src/http.js';

const NAMES = ['filter', 'from', 'access_token'] as const;
const read = (query: string): unknown =>
  Object.fromEntries(queryParameters(`http://h/stream${query}`, NAMES, 'invalid-filter'));

describe('queryParameters', () => {
  it('queryParameters decodes the given names and ignores others', () => {
    expect(
      read('?filter=%7B%22agent%22%3A%22%C3%A9+x%22%7D&from=a=b?c&x=%FF&x=1&__proto__=2'),
    ).toEqual({ filter: '{"agent":"é x"}', from: 'a=b?c' });
    expect(read('?fil%74er=%7B%7D')).toEqual({ filter: '{}' });
  });

  it('queryParameters distinguishes an empty value from a missing one', () => {
    expect(read('?filter=&from')).toEqual({ filter: '', from: '' });
    for (const query of ['', '?', '?#filter=x']) expect(read(query)).toEqual({});
  });

  it('queryParameters throws if a parameter occurs twice', () => {
    for (const query of ['?from=1&from=1', '?from=1&x=2&%66rom=1']) {
      expect(() => read(query)).toThrow('the parameter from must be given only once');
    }
  });

  it.each(['%FF', '%', '%zz', '%C3', '%ED%A0%80'])(
    'queryParameters throws for %s, which is not valid percent-encoding',
    (value) => {
      expect(() => read(`?access_token=${value}`)).toThrow(
        expect.objectContaining({
          status: 400,
          code: 'invalid-filter',
          message: 'the parameter access_token must be percent-encoded UTF-8',
        }) as Error,
      );
    },
  );
});
