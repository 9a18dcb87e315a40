import { parseEvent, type WireEvent } from '@aepkit/envelope';
import { attributesOf, detach, textOf, weightOf } from '@aepkit/envelope/internal';
import { jsonWeight } from '@aepkit/utils';
import fc from 'fast-check';
import { expect, it } from 'vitest';

import { EventBytes } from '../src/event-bytes.js';
import { joinParts } from '../src/join-parts.js';

const ATTRIBUTES =
  '"aep":"0.1","id":"e1","type":"x.shop.order.placed","time":"2027-01-02T09:00:00Z","source":"app:shop","agent":"shöp","session":"s1","seq":0';
const withData = (data: string) => `{${ATTRIBUTES},"data":${data}}`;

function outcome(parse: () => WireEvent) {
  try {
    return { ...parse() };
  } catch (error) {
    const { code, path, message } = error as Record<string, unknown>;
    return { code, path, message };
  }
}

/** Surrounds a line with bytes that would complete or spoil it, if they were read. */
function place(line: Buffer, after = '\n"}]}') {
  const bytes = Buffer.concat([Buffer.from('{"data":{\n'), line, Buffer.from(after)]);
  return { lines: new EventBytes(bytes), range: [10, 10 + line.length] as const };
}

/** Returns whether the scanner has proved the line. */
function expectSameVerdict(line: Buffer, after?: string): boolean {
  const { lines, range } = place(line, after);
  expect(outcome(() => lines.parse(...range))).toStrictEqual(outcome(() => parseEvent(line)));
  return lines.prove(...range) !== undefined;
}

const words = (list: string) => fc.constantFrom(...list.split(' '));
const blank = fc.constantFrom('', '', '', '', ' ', '\t ');
const name = words(String.raw`a b c d e f é data __proto__ \u0061 a\"`).map((text) => `"${text}"`);
const { object } = fc.letrec<{ value: string; object: string }>((tie) => ({
  value: fc.oneof(
    { depthSize: 'small' },
    words('0 -0 12 -1.50 2e5 3E-2 4.0e+1 1e999 9007199254740993 true false null'),
    fc
      .array(words(String.raw`x abcd ✓ 𝄞 ! # [ ] { } : \n \" \\ \/ \u00e9 \uD83D`))
      .map((parts) => `"${parts.join('')}"`),
    fc
      .array(fc.tuple(blank, tie('value'), blank), { maxLength: 3 })
      .map((items) => `[${list(items)}]`),
    tie('object'),
  ),
  object: fc
    .array(fc.tuple(blank, name, blank, fc.constant(':'), blank, tie('value')), { maxLength: 3 })
    .map((members) => `{${list(members)}}`),
}));

function list(items: readonly string[][]): string {
  return items.map((tokens) => tokens.join('')).join(',');
}

const damage = fc.record({
  fromEnd: fc.nat(80),
  remove: fc.nat(2),
  insert: fc.oneof(
    fc.constantFrom(...'"\\{}[],:0-+.eu \t\r\n\0\x1f\x7f\ufeff', '', '"data":{},', '"id":"e2",'),
    fc.uint8Array({ minLength: 1, maxLength: 2 }),
  ),
});

it('every line gets the verdict, error, text and value that parseEvent gives it', () => {
  const layout = fc.constantFrom(
    withData,
    (data: string) => `{"data": ${data},${ATTRIBUTES}}`,
    (data: string) => `{"run":"r","data":${data},${ATTRIBUTES},"big":9007199254740993}\r`,
  );
  const after = fc.constantFrom('', '\n"}]}', '"}}', '0}}');
  let proven = 0;
  const property = fc.property(
    fc.tuple(layout, object, fc.array(damage, { maxLength: 2 }), after),
    ([toLine, data, edits, suffix]) => {
      let line = Buffer.from(toLine(data));
      const dataEnd = line.indexOf(data) + Buffer.byteLength(data);
      for (const { fromEnd, remove, insert } of edits) {
        const at = Math.max(0, dataEnd + 1 - fromEnd);
        line = Buffer.concat([
          line.subarray(0, at),
          Buffer.from(insert),
          line.subarray(at + remove),
        ]);
      }
      proven += Number(expectSameVerdict(line, suffix));
    },
  );
  fc.assert(property, { seed: 1, numRuns: 6000 });
  expect(proven).toBeGreaterThan(500);
});

it('each ASCII character in a string, an escape or a number is judged as parseEvent does', () => {
  const templates = [
    '"?"',
    '"abc?defg"',
    '"ab?cdefg"',
    '"\\?"',
    '"\\u00?0"',
    '?1',
    '1?2',
    '1e?',
    'nul?',
  ];
  for (let code = 0; code < 128; code += 1) {
    for (const template of templates) {
      const value = template.replace('?', () => String.fromCharCode(code));
      expectSameVerdict(Buffer.from(withData(`{"a":${value}}`)));
    }
    expectSameVerdict(Buffer.from(withData(`{"a${String.fromCharCode(code)}":0}`)));
  }
});

it.each([
  ['text beyond Latin-1 and escapes', withData('{"out":"✓ done\\n\\ud83d","list":[1.5,null,{}]}')],
  ['the spaces that Python writes', withData('{"a":1,"b":[2,3]}').replaceAll(/"[:,]/g, '$& ')],
  ['a CRLF', `${withData('{}')}\r\n`],
  ['the same name in two objects', withData('{"a":{"a":1},"b":{"a":1}}')],
])('an Event with %s stays in its bytes', (_, line) => {
  expect(expectSameVerdict(Buffer.from(line))).toBe(true);
});

const manyNames = Array.from({ length: 300 }, (_, index) => `"n${index}":0`).join();

it.each([
  ['a duplicate member', withData('{"a":{"b":1},"a":2}')],
  ['a duplicate behind an escape', withData('{"a":1,"\\u0061":2}')],
  ['a duplicate among many names', withData(`{${manyNames},"n299":1}`)],
  ['many names', withData(`{${manyNames}}`)],
  ['a second data', withData('{},"data":{}')],
  ['deep data', withData(`{"a":${'['.repeat(62)}${']'.repeat(62)}}`)],
  ['data that is too deep', withData(`{"a":${'['.repeat(63)}${']'.repeat(63)}}`)],
  ['an object inside an attribute', `{"run":"{"a":1}",${ATTRIBUTES},"data":{}}`],
  ['a name that ends like data', `{"a\\"data":{},${ATTRIBUTES}}`],
  ['a line break', withData('{}').replace(',', ',\n')],
  ['a command', withData('{}').replace('x.shop.order', 'x.shop.control').replace(',"seq":0', '')],
])('an Event with %s is left to parseEvent', (_, line) => {
  expect(expectSameVerdict(Buffer.from(line))).toBe(false);
});

it('an Event weighs as much in its bytes as decoded', () => {
  const line = withData(`{"a":[${Array(50).fill('{}').join()}]}`);
  const { lines, range } = place(Buffer.from(line));
  expect(weightOf(lines.parse(...range))).toBe(jsonWeight(line));
});

it.each(['x', 'é', '日本 😀'])('a detached Event no longer depends on its buffer: %s', (text) => {
  const line = withData(`{"a":"${text}","b":[${Array(50).fill('{}').join()}]}`);
  const bytes = Buffer.from(line);
  const wire = new EventBytes(bytes).parse(0, bytes.length);
  const weight = weightOf(wire);
  detach(wire);
  bytes.fill(0);
  expect(weightOf(wire)).toBe(weight);
  expect(joinParts(['<', textOf(wire), '>']).toString()).toBe(`<${line}>`);
  expect(wire.json).toBe(line);
});

it('a reused buffer never gives an Event the attributes of an earlier one', () => {
  const bytes = Buffer.alloc(1000);
  // These lengths surround the limit for an attribute that's remembered.
  for (const length of [1, 2, 3, 4, 5, 243, 244, 245, 300]) {
    const plain = 'a'.repeat(length);
    const changed = Array.from(plain, (_, at) => `${plain.slice(0, at)}b${plain.slice(at + 1)}`);
    for (const session of changed.flatMap((other) => [plain, plain, other])) {
      const end = bytes.write(withData('{}').replace('"s1"', `"${session}","run":"r1"`));
      const wire = new EventBytes(bytes).prove(0, end);
      expect(wire && attributesOf(wire)).toMatchObject({ session, run: 'r1' });
    }
  }
});

it('in a buffer with other text, both ASCII and the rest are detached intact', () => {
  const [first, second] = [withData('{}').replace('ö', 'o'), withData('{}')];
  const bytes = Buffer.from(`${first}\n${second}`);
  const lines = new EventBytes(bytes);
  const wires = [lines.parse(0, first.length), lines.parse(first.length + 1, bytes.length)];
  wires.forEach(detach);
  bytes.fill(0);
  expect(wires.map((wire) => typeof textOf(wire))).toEqual(['string', 'object']);
  expect(wires.map(({ json }) => json)).toEqual([first, second]);
});
