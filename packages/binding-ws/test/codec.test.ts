import { parseEvent, wireEvent } from '@aepkit/envelope';
import { parseJson } from '@aepkit/envelope/internal';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';

import { exactJson } from '../src/frame.js';
import { selectVersion } from '../src/handshake.js';
import { textFrame, wsEncoder } from '../src/text-frame.js';
import { textsOf } from './server-support.js';

describe('exactJson', () => {
  it.each([
    'null',
    'true',
    '-0',
    '0',
    '1.5',
    '1e300',
    '-15e299',
    '12345678901234567890',
    '100000000000000000000000',
    '"\\u0000é\\"\\\\"',
    '[]',
    '{}',
    '{"__proto__":{"a":[1,[null]]},"":1}',
  ])('exactJson returns %s unchanged', (text) => {
    expect(exactJson(parseJson(text, { bigints: true }))).toBe(text);
  });

  it('exactJson omits undefined and rejects values that JSON cannot express', () => {
    expect(exactJson({ a: undefined, b: [undefined] })).toBe('{"b":[null]}');
    expect(exactJson(NaN)).toBe('null');
    expect(() => exactJson({ a: () => 1 })).toThrow(TypeError);
    expect(() => exactJson(Symbol('x'))).toThrow(TypeError);
  });

  it('exactJson returns the same as JSON.stringify for ordinary values', () => {
    fc.assert(
      fc.property(fc.jsonValue(), (value) => {
        if (!JSON.stringify(value).includes('-0')) {
          expect(JSON.parse(exactJson(value))).toEqual(JSON.parse(JSON.stringify(value)));
        }
      }),
      { numRuns: 100 },
    );
  });
});

describe('textFrame', () => {
  it.each([0, 1, 125, 126, 127, 8_000, 65_535, 65_536, 65_537, 300_000])(
    'textFrame encodes %d bytes',
    (length) => {
      const text = 'x'.repeat(length);
      const frame = textFrame(text);
      expect(textsOf(frame)).toEqual([text]);
      const lengthBytes = length < 65_536 ? 2 : 8;
      expect(frame.length - length).toBe(length < 126 ? 2 : 2 + lengthBytes);
    },
  );

  it('textFrame does not change earlier frames', () => {
    fc.assert(
      fc.property(
        fc.array(fc.string({ unit: 'grapheme', maxLength: 3_000 }), { maxLength: 20 }),
        (texts) => {
          const frames = texts.map((text) => textFrame(text));
          expect(frames.flatMap((frame) => textsOf(frame))).toEqual(
            texts.map((text) => text.toWellFormed()),
          );
        },
      ),
      { numRuns: 100 },
    );
  });

  it('wsEncoder keeps the original text of an Event, including line breaks in a command', () => {
    const command = wireEvent({
      aep: '0.1',
      id: 'c',
      type: 'control.cancel',
      time: '2026-01-01T00:00:00Z',
      source: 'aep://t',
      agent: 'a',
      session: 's',
    }).json.replace('{', '{\r\n');
    expect(textsOf(wsEncoder(parseEvent(command)))).toEqual([command]);
    expect(textsOf(wsEncoder({ event: {} as never, json: '{"a":"é"}' }))).toEqual(['{"a":"é"}']);
  });
});

describe('selectVersion', () => {
  it('selectVersion returns the first offered version that is supported [B-066]', () => {
    expect(selectVersion(['9', '0.1'], ['0.1'])).toBe('0.1');
    expect(selectVersion(['2', '1', '3'], ['1', '2'])).toBe('2');
    expect(selectVersion([], ['1'])).toBeUndefined();
    expect(selectVersion(['0.1.0', ' 0.1', '0'], ['0.1'])).toBeUndefined();
  });
});
