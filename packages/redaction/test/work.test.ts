import { expect, it } from 'vitest';

import { createRedactor } from '../src/index.js';

const CHARS = 2000;
const fill = (piece: string): string => ''.padEnd(CHARS, piece);
const redactor = createRedactor();

it('a limited redactor handles real text of its length', () => {
  const text = `${fill('Nothing much happens in this sentence. ')} password=hunter2`;
  expect(redactor.limitedTo(CHARS).text(text)).toBe(text.replace('hunter2', '[REDACTED:secret]'));
});

it('gives up on text that is dense with names, and leaves the original redactor usable', () => {
  const text = fill('key:"');
  expect(() => redactor.limitedTo(CHARS).text(text)).toThrow('too much work');
  expect(redactor.text(text)).toBe(createRedactor().text(text));
});

it('counts the repeats of remembered secrets', () => {
  const session = redactor.remembering();
  for (let count = 3; count < 50; count += 1) session.memory.add('a1!'.repeat(count));
  expect(() => session.limitedTo(CHARS).text(fill('a1!'))).toThrow('too much work');
});

it('shares its limit with the redactors made from it', () => {
  const limited = redactor.limitedTo(CHARS);
  expect(() => {
    for (let call = 0; call < 100; call += 1) {
      limited.remembering().keepingPii().limitedTo(Infinity).text(fill('Hello, world. '));
    }
  }).toThrow('too much work');
});

it.each([
  ['a short word', (index: number) => `pass${index}`],
  ['names of keys', (index: number) => ({ pk: index, key: `AB-${index}` })],
  ['usage counts', (index: number) => ({ input_tokens: index, output_tokens: index })],
  ['the same message', () => 'no key!'],
  ['the same code', () => 'if (cache.has(key)) return cache.get(key);\n'.repeat(24)],
])('a limited redactor handles JSON with rows of %s', (_, createRow) => {
  const rows = Array.from({ length: 500 }, (_, index) => createRow(index));
  // An Event's content can be redacted twice within one limit.
  const limited = redactor.limitedTo(JSON.stringify(rows).length / 2);
  expect(limited.value(rows)).toEqual(rows);
});
