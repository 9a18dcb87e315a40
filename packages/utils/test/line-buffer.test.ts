import { expect, it } from 'vitest';

import { LineBuffer } from '../src/index.js';

it('LineBuffer joins copies of its parts', () => {
  const [buffer, part] = [new LineBuffer(Infinity), Uint8Array.of(1, 2)];
  buffer.append(part);
  buffer.append(part.fill(3));
  expect(buffer.finish(Uint8Array.of(4))).toEqual({ bytes: Uint8Array.of(1, 2, 3, 3, 4), size: 5 });
});

it('LineBuffer only counts bytes above its limit, and then reads the next line', () => {
  const buffer = new LineBuffer(3);
  for (let count = 0; count < 100; count += 1) buffer.append(Uint8Array.of(1, 2));
  expect(buffer.finish(Uint8Array.of(4))).toEqual({ bytes: Uint8Array.of(1, 2, 1), size: 201 });
  buffer.append(Uint8Array.of(5, 6));
  expect(buffer.finish(Uint8Array.of(7))).toEqual({ bytes: Uint8Array.of(5, 6, 7), size: 3 });
});

it('LineBuffer splits chunks at line feeds, and keeps an unfinished line for the next', () => {
  const buffer = new LineBuffer(3);
  const split = (text: string) =>
    buffer.split(Buffer.from(text)).map(({ bytes, size }) => [String.fromCharCode(...bytes), size]);
  expect(split('a\n\nbc')).toEqual([
    ['a', 1],
    ['', 0],
  ]);
  expect(split('de\nf')).toEqual([['bcd', 4]]);
});
