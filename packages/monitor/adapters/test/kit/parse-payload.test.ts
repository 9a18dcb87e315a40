import { describe, expect, it } from 'vitest';

import { parsePayload } from '../../src/kit/index.js';
import { parseEmbedded } from '../../src/kit/parse-payload.js';

const bytes = (text: string, encoding: BufferEncoding = 'latin1'): Uint8Array =>
  Buffer.from(text, encoding);

describe('parsePayload', () => {
  it.each([
    ['bytes that are not UTF-8', bytes('{"a":"\xb3\xc9","b":1}'), { a: '\ufffd\ufffd', b: 1 }],
    ['a byte order mark', bytes('\ufeff{"a":"é"}', 'utf8'), { a: 'é' }],
    ['UTF-16', bytes('{"a":"é"}', 'utf16le'), { a: 'é' }],
    ['UTF-16 with a byte order mark', bytes('\ufeff{"a":"é"}', 'utf16le'), { a: 'é' }],
    ['control characters in a string', '{"a":"x\ny\t","b":\n1}', { a: 'x y ', b: 1 }],
    ['a cut string', String.raw`{"a":{"b":["]","\\",{"c":"\"`, { a: { b: [']', '\\', {}] } }],
    ['large numbers with an exponent as numbers', '[1e21,6.02e23]', [1e21, 6.02e23]],
    [
      'an integer that JavaScript would write with other digits as a string',
      '[1152921504606846976]',
      ['1152921504606846976'],
    ],
    ['a cut name', '{"a":1,"b', { a: 1 }],
    ['a missing end', '{"a":[1,2],"b":{"c":3}', { a: [1, 2], b: { c: 3 } }],
  ])('parsePayload reads %s', (_, payload, value) => {
    expect(parsePayload(payload)).toEqual(value);
  });

  it.each(['', 'secret', '"secret', '{secret}', '\0\x01'])(
    'parsePayload rejects %j without quoting it',
    (payload) => {
      expect(() => parsePayload(payload)).toThrow(
        expect.objectContaining({ code: 'invalid-payload', message: '$: must be JSON' }),
      );
    },
  );

  it('parsePayload reads a cut text at every point, and never makes up a member', () => {
    const text = '{"session":"s","tool":{"name":"a,b","ids":[1,{"x":null},"]"]},"ok":true}';
    const whole = Object.keys(JSON.parse(text) as object);
    for (let cut = 1; cut < text.length; cut += 1) {
      const names = Object.keys(parsePayload(text.slice(0, cut)) as object);
      expect(names).toEqual(whole.slice(0, names.length));
    }
  });
});

it('parseEmbedded keeps the digits of a long id', () => {
  expect(parseEmbedded('{"id":1497549923779084301}')).toEqual({ id: '1497549923779084301' });
});
