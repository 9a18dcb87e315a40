import { buildEvent, buildWire } from '@aepkit/testkit';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';

import { type JsonlItem, JsonlReader, type JsonlReaderOptions, readJsonl } from '../src/reader.js';
import { ids } from './support.js';

const bytes = (text: string): Uint8Array => new TextEncoder().encode(text);
const json = (overrides: Record<string, unknown> = {}): string => buildWire(overrides).json;

/** Items for a string, with the incomplete last line. */
function read(
  input: Uint8Array,
  options: JsonlReaderOptions = {},
  pieces: readonly Uint8Array[] = [input],
): JsonlItem[] {
  const reader = new JsonlReader(options);
  const items = pieces.flatMap((piece) => reader.push(piece));
  const tail = reader.tail();
  return tail === undefined ? items : [...items, tail];
}

function describeItem(item: JsonlItem): string {
  if (item.type === 'event') return item.event.id;
  if ('code' in item) return item.code;
  return 'version' in item ? item.version : '';
}

/** An item as a short string. */
function short(item: JsonlItem): string {
  const detail = describeItem(item);
  return `${item.type}${detail === '' ? '' : ` ${detail}`} ${String(item.line)}:${String(item.start)}-${String(item.end)}`;
}

const E1 = json({ id: 'one', data: { text: 'zwölf 漢字 👍' } });
const E2 = json({ id: 'two', data: { text: 'a\u2028b\u2029c\u0085d' } });
const n1 = bytes(E1).length;
const n2 = bytes(E2).length;

const CASES: [
  name: string,
  input: string | Uint8Array,
  expected: string[],
  options?: JsonlReaderOptions,
][] = [
  ['no bytes', '', []],
  ['one line', `${E1}\n`, [`event one 1:0-${n1 + 1}`]],
  [
    'two lines',
    `${E1}\n${E2}\n`,
    [`event one 1:0-${n1 + 1}`, `event two 2:${n1 + 1}-${n1 + n2 + 2}`],
  ],
  [
    'a last line without line feed',
    `${E1}\n${E2}`,
    [`event one 1:0-${n1 + 1}`, `tail 2:${n1 + 1}-${n1 + 1 + n2}`],
  ],
  [
    'blank lines',
    `\n \t\n${E1}\n\n`,
    ['blank 1:0-1', 'blank 2:1-4', `event one 3:4-${n1 + 5}`, `blank 4:${n1 + 5}-${n1 + 6}`],
  ],
  [
    'CR LF, reported once',
    `${E1}\r\n\r\n${E2}\r\n`,
    [
      `note crlf 1:0-${n1 + 2}`,
      `event one 1:0-${n1 + 2}`,
      `blank 2:${n1 + 2}-${n1 + 4}`,
      `event two 3:${n1 + 4}-${n1 + n2 + 6}`,
    ],
  ],
  [
    'a byte-order mark at the start',
    `\ufeff${E1}\n${E2}\n`,
    [
      `note byte-order-mark 1:0-${n1 + 4}`,
      `event one 1:0-${n1 + 4}`,
      `event two 2:${n1 + 4}-${n1 + n2 + 5}`,
    ],
  ],
  [
    'a byte-order mark on a later line',
    `${E1}\n\ufeff${E2}\n`,
    [`event one 1:0-${n1 + 1}`, `invalid byte-order-mark 2:${n1 + 1}-${n1 + n2 + 5}`],
  ],
  [
    'two byte-order marks',
    `\ufeff\ufeff${E1}\n`,
    [`note byte-order-mark 1:0-${n1 + 7}`, `invalid byte-order-mark 1:0-${n1 + 7}`],
  ],
  ['only a byte-order mark', '\ufeff\n', ['note byte-order-mark 1:0-4', 'blank 1:0-4']],
  ['invalid JSON', `{"aep"\n${E1}\n`, ['invalid invalid-json 1:0-7', `event one 2:7-${n1 + 8}`]],
  [
    'JSON that is not an Event',
    `[]\n{}\n7\n${E1}\n`,
    [
      'invalid not-an-object 1:0-3',
      'invalid missing-attribute 2:3-6',
      'invalid not-an-object 3:6-8',
      `event one 4:8-${n1 + 9}`,
    ],
  ],
  ['two Events on one line', `${E1}${E1}\n`, [`invalid invalid-json 1:0-${2 * n1 + 1}`]],
  ['a single CR', `${E1}\r${E1}\n`, [`invalid invalid-json 1:0-${2 * n1 + 2}`]],
  [
    'invalid UTF-8',
    Buffer.concat([bytes(`${E1}\n{"a":"`), Uint8Array.of(0xff), bytes(`"}\n${E2}\n`)]),
    [
      `event one 1:0-${n1 + 1}`,
      `invalid invalid-utf8 2:${n1 + 1}-${n1 + 11}`,
      `event two 3:${n1 + 11}-${n1 + 12 + n2}`,
    ],
  ],
  [
    'zero bytes',
    Buffer.concat([Buffer.alloc(4), bytes(`\n${E1}\n`)]),
    ['invalid invalid-json 1:0-5', `event one 2:5-${n1 + 6}`],
  ],
  ['a duplicate member', `{"aep":"0.1","aep":"9.0"}\n`, ['invalid duplicate-member 1:0-26']],
  ['a frame of another binding', `{"frame":"ping"}\n`, ['invalid missing-attribute 1:0-17']],
  [
    'other versions, each reported once',
    `{"aep":"9.0"}\n{"aep":"0.2"}\n{"aep":"9.0","a":1}\n${E1}\n`,
    ['skipped-version 9.0 1:0-14', 'skipped-version 0.2 2:14-28', `event one 4:48-${n1 + 49}`],
  ],
  [
    'an invalid version',
    `{"aep":"later"}\n{"aep":1}\n`,
    ['skipped-version later 1:0-16', 'invalid invalid-attribute 2:16-26'],
  ],
  [
    'a line above the limit',
    `${E1}\n${'x'.repeat(n1 + n2 + 1)}\n${E2}\n`,
    [
      `event one 1:0-${n1 + 1}`,
      `invalid line-too-long 2:${n1 + 1}-${2 * n1 + n2 + 3}`,
      `event two 3:${2 * n1 + n2 + 3}-${2 * n1 + 2 * n2 + 4}`,
    ],
    { maxLineBytes: n1 + n2 },
  ],
  [
    'an unfinished line above the limit',
    `${E1}\n${'x'.repeat(1_000)}`,
    [`event one 1:0-${n1 + 1}`, `tail 2:${n1 + 1}-${n1 + 1_001}`],
    { maxLineBytes: 300 },
  ],
  [
    'another start offset',
    `\ufeff\n${E1}\n`,
    ['invalid byte-order-mark 7:100-104', `event one 8:104-${n1 + 105}`],
    { offset: 100, line: 7 },
  ],
];

describe('JsonlReader', () => {
  it.each<(typeof CASES)[number]>(CASES)(
    'reader reads %s, whole, at every split point and byte by byte',
    (_name, input, expected, options) => {
      const whole = typeof input === 'string' ? bytes(input) : input;
      const items = read(whole, options);
      expect(items.map(short)).toEqual(expected);
      for (let cut = 1; cut < whole.length; cut += 1) {
        expect(read(whole, options, [whole.subarray(0, cut), whole.subarray(cut)])).toEqual(items);
      }
      expect(
        read(
          whole,
          options,
          Array.from(whole, (byte) => Uint8Array.of(byte)),
        ),
      ).toEqual(items);
    },
  );

  it('reader ends lines only at LF, so U+2028, U+2029 and U+0085 stay inside an Event [B-222]', () => {
    const text = '\u2028{\u2029\u0085}\v\f\u001c';
    const event = buildEvent({ data: { text } });
    const raw = JSON.stringify(event);
    const items = read(bytes(`${raw}\n${E1}\n`));
    expect(ids(items)).toEqual([event.id, 'one']);
    expect(items[0]).toMatchObject({ json: raw, event: { data: { text } } });
    expect(raw).toContain('\u2028');
  });

  it('reader returns the original text of an Event [B-004]', () => {
    const odd = String.raw`{ "aep":"0.1","\u0069d":"o","type":"tool.requested","time":"2026-01-01T00:00:00Z","source":"a:b","agent":"a","session":"s","seq":1,"data":{"n":12345678901234567890.10,"s":"\u00e9\/"} }`;
    const [item] = read(bytes(`${odd}\r\n`)).filter(({ type }) => type === 'event');
    expect(item).toMatchObject({ json: odd });
  });

  it('reader skips lines of another version and reports each version once [B-016, B-017]', () => {
    const reader = new JsonlReader();
    const other = (version: string): string =>
      `${JSON.stringify({ ...buildEvent(), aep: version })}\n`;
    const text = `${other('1.0')}${E1}\n${other('1.0')}${other('0.2')}${other('1.0')}${E2}\n${other('0.2')}`;
    const items = text.split(/(?<=\n)/).flatMap((line) => reader.push(bytes(line)));
    expect(
      items.map((item) => (item.type === 'skipped-version' ? item.version : item.type)),
    ).toEqual(['1.0', 'event', '0.2', 'event']);
    expect(reader.skipped).toBe(5);
  });

  it('reader skips another version even if the line breaks our limits for depth and text [B-016]', () => {
    const deep = `{"aep":"2.0","data":${'['.repeat(100)}${']'.repeat(100)}}`;
    const lone = String.raw`{"aep":"2.0","data":"\ud800"}`;
    expect(read(bytes(`${deep}\n${lone}\n${E1}\n`)).map(({ type }) => type)).toEqual([
      'skipped-version',
      'event',
    ]);
    expect(read(bytes(`${deep.replace('2.0', '0.1')}\n`))).toMatchObject([
      { type: 'invalid', code: 'too-deep' },
    ]);
  });

  it('readJsonl releases a web stream at its end', async () => {
    const stream = new Blob(['\n']).stream();
    await Array.fromAsync(readJsonl(stream));
    expect(stream.locked).toBe(false);
  });

  it('reader measures lines in bytes, without line feed and whatever the chunks are', () => {
    expect(read(bytes('a\nb\n'), { maxLineBytes: 2 })).toMatchObject([
      { code: 'invalid-json' },
      { code: 'invalid-json' },
    ]);
    for (const wide of ['x', '漢']) {
      const line = json({ id: 'w', data: { text: wide } });
      const size = bytes(line).length;
      for (const [limit, type] of [
        [size - 1, 'invalid'],
        [size, 'event'],
        [size + 1, 'event'],
        [Infinity, 'event'],
      ] as const) {
        expect([
          limit,
          read(bytes(`${line}\n`), { maxLineBytes: limit }).map((item) => item.type),
        ]).toEqual([limit, [type]]);
      }
    }
  });

  it('reader accepts Events above the default size if maxLineBytes allows it', () => {
    const large = `${E1.slice(0, -1)},"run":"${'r'.repeat(1_100_000)}"}\n`;
    expect(read(bytes(large))).toMatchObject([{ code: 'line-too-long' }]);
    expect(ids(read(bytes(large), { maxLineBytes: 2_000_000 }))).toEqual(['one']);
  });

  it('reader resumes at the offset of an earlier reader [B-170]', () => {
    const text = bytes(`${E1}\n{}\n\n${E2}\n${E1}`);
    const whole = read(text);
    for (let cut = 0; cut <= text.length; cut += 1) {
      const first = new JsonlReader();
      const before = first.push(text.subarray(0, cut));
      const rest = read(text.subarray(first.offset), { offset: first.offset, line: first.line });
      expect([...before, ...rest]).toEqual(whole);
    }
  });

  it('reader copies what it needs, so chunks can be reused', () => {
    const chunk = Buffer.from(`${E1}\n${E2.slice(0, 40)}`);
    const reader = new JsonlReader();
    const items = reader.push(chunk);
    chunk.fill(0x20);
    items.push(...reader.push(bytes(`${E2.slice(40)}\n`)));
    expect(items.map((item) => (item.type === 'event' ? item.json : item.type))).toEqual([E1, E2]);
  });

  it('reader accepts only bytes', () => {
    expect(() => new JsonlReader().push('{}\n' as never)).toThrow(TypeError);
  });

  it('reader returns the same lines as a simple split, for random bytes in random chunks', () => {
    const piece = fc.oneof(
      fc.constantFrom(
        bytes(E1),
        bytes(E2),
        bytes('\n'),
        bytes('\r\n'),
        bytes('\ufeff'),
        bytes('{"aep":"7.0"}'),
        bytes('{'),
        bytes('\u2028'),
        bytes(' '),
      ),
      fc.uint8Array({ maxLength: 6 }),
    );
    fc.assert(
      fc.property(
        fc.array(piece, { maxLength: 20 }),
        fc.array(fc.nat(40), { minLength: 1, maxLength: 8 }),
        (parts, cuts) => {
          const input = Buffer.concat(parts);
          const pieces: Uint8Array[] = [];
          for (let at = 0, turn = 0; at < input.length; turn += 1) {
            const size = cuts[turn % cuts.length]! + 1;
            pieces.push(input.subarray(at, at + size));
            at += size;
          }
          const items = read(input, { maxLineBytes: 400 }, pieces);
          expect(items).toEqual(read(input, { maxLineBytes: 400 }));
          // latin1 maps each byte to one character.
          const lines = input.toString('latin1').split('\n');
          const last = lines.pop()!;
          let offset = 0;
          const places = lines.map((line, index) => {
            const start = offset;
            offset += line.length + 1;
            return { line: index + 1, start, end: offset };
          });
          const isVersion = (line: string): boolean =>
            /^(?:\xef\xbb\xbf)? *\{"aep":"7\.0"\} *\r?$/.test(line);
          const expected = places.filter(
            (_, index) => !isVersion(lines[index]!) || lines.findIndex(isVersion) === index,
          );
          const found = items.filter(({ type }) => type !== 'note' && type !== 'tail');
          // After a byte-order mark, only the first line can state a version.
          const watchedNames = (
            list: readonly { line: number; start: number; end: number }[],
          ): unknown[] => list.map(({ line, start, end }) => ({ line, start, end }));
          if (!lines.some((line) => /^\xef\xbb\xbf.*7\.0/.test(line))) {
            expect(watchedNames(found)).toEqual(watchedNames(expected));
          }
          expect(items.filter(({ type }) => type === 'tail')).toEqual(
            last === ''
              ? []
              : [
                  {
                    type: 'tail',
                    line: lines.length + 1,
                    start: offset,
                    end: offset + last.length,
                  },
                ],
          );
        },
      ),
      { numRuns: 300, seed: 11 },
    );
  });
});
