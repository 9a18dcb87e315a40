import { describe, expect, it } from 'vitest';

import { bearer, endpointUrl } from '../src/http.js';

describe('endpointUrl', () => {
  it.each([
    ['http://h/events', 'http://h/events'],
    ['https://h:1/p/events?x=1#y', 'https://h:1/p/events?x=1'],
  ])('endpointUrl accepts %s', (url, target) => {
    expect(endpointUrl(url).href).toBe(target);
    expect(endpointUrl(new URL(url)).href).toBe(target);
  });

  it.each([
    ['/events'],
    [''],
    ['ftp://h/SECRET'],
    ['ws://h/SECRET'],
    ['http://user:SECRET@h/'],
    ['http://SECRET@h/'],
    ['javascript:SECRET'],
  ])('endpointUrl rejects %s without repeating it', (url) => {
    expect(() => endpointUrl(url)).toThrow(TypeError);
    expect(() => endpointUrl(url)).not.toThrow(/SECRET/);
  });
});

describe('bearer', () => {
  it('bearer returns the header, or none', () => {
    expect(bearer('abc.DEF-1~+/=')).toEqual({ authorization: 'Bearer abc.DEF-1~+/=' });
    expect(bearer(undefined)).toEqual({});
  });

  it.each([[''], ['SECRET x'], ['SECRET\r\nx: y'], ['SECRET\u00e9'], ['SECRET\u0000']])(
    'bearer rejects %j without repeating it',
    (token) => {
      expect(() => bearer(token)).toThrow(TypeError);
      expect(() => bearer(token)).not.toThrow(/SECRET/);
    },
  );
});
