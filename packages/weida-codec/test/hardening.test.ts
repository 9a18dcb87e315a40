import fc from 'fast-check';
import { afterEach, describe, expect, it, vi } from 'vitest';

import {
  decodeFrame,
  decodeHeader,
  encodeFrame,
  type Frame,
  FRAME_KINDS,
  FrameReader,
  type GuaranteeSet,
  hello,
  negotiate,
  type StreamRole,
  TopicFilter,
  TopicFilterIndex,
  WeidaDecodeError,
  WeidaEncodeError,
} from '../src/index.js';
import {
  decodeLocalPreamble,
  encodeLocalPreamble,
  encodePipeChunk,
  PipeReader,
} from '../src/local.js';
import { arbitraryFrame } from './arbitraries.js';
import { errorOf, hex, toHex, VECTORS, watchedReader } from './support.js';

afterEach(() => {
  vi.restoreAllMocks();
  vi.unstubAllGlobals();
});

const numRuns = Number(process.env.AEPKIT_RUNS ?? 2000);
const timeout = 60_000 + 10 * numRuns;

/** An array of bytes that counts its accesses. */
function counted(octets: Uint8Array): { readonly bytes: Uint8Array; readonly looks: () => number } {
  let looks = 0;
  const bytes = new Proxy(octets, {
    get(target, key) {
      if (typeof key === 'string' && /^\d+$/.test(key)) {
        looks++;
        return target[Number(key)];
      }
      const member: unknown = Reflect.get(target, key, target);
      return typeof member === 'function'
        ? (member as (...args: unknown[]) => unknown).bind(target)
        : member;
    },
  });
  return { bytes, looks: () => looks };
}

const repeat = (piece: string, times: number): string => piece.repeat(times);
/** DATA with an extension of this shape that fills `length` bytes. */
const SHAPES: Record<string, (items: number) => string> = {
  'many extension keys': (items) =>
    `b9${items.toString(16).padStart(4, '0')}${Array.from({ length: items }, (_, i) => `19${(i + 256).toString(16).padStart(4, '0')}00`).join('')}`,
  'a wide array': (items) => `a1184099${items.toString(16).padStart(4, '0')}${repeat('00', items)}`,
  'a wide array of empty maps': (items) =>
    `a1184099${items.toString(16).padStart(4, '0')}${repeat('a0', items)}`,
  'a map of many entries': (items) =>
    `a11840b9${items.toString(16).padStart(4, '0')}${repeat('0000', items)}`,
  'many deep arrays': (items) =>
    `a1184099${items.toString(16).padStart(4, '0')}${repeat('8181818181818100', items)}`,
  'a long text of long characters': (items) =>
    `a118407a${(items * 3).toString(16).padStart(8, '0')}${repeat('e697a5', items)}`,
  'a long byte string': (items) =>
    `a118405a${items.toString(16).padStart(8, '0')}${repeat('ff', items)}`,
};

describe('time', () => {
  it.each(Object.entries(SHAPES))('reading a header with %s takes linear time', (_, shape) => {
    const looksAt = (items: number): number => {
      const { bytes, looks } = counted(hex(shape(items)));
      expect(decodeHeader('DATA', bytes)).toEqual({ kind: 'DATA' });
      return looks();
    };
    const [once, twice] = [looksAt(1500), looksAt(3000)];
    expect(twice).toBeLessThanOrEqual(2.05 * once + 64);
    expect(twice).toBeLessThanOrEqual(6 * hex(shape(3000)).length + 64);
  });

  it('header that arrives byte by byte takes linear time', () => {
    let copied = 0;
    const allocate = (length: number): Uint8Array => {
      const memory = new Uint8Array(length);
      const set = memory.set.bind(memory);
      memory.set = (source, offset) => {
        copied += source.length;
        set(source, offset);
      };
      return memory;
    };
    const header = hex(SHAPES['a wide array']!(16_000));
    const reader = watchedReader({ allocate });
    reader.push(hex(`570180${header.length.toString(16).padStart(6, '0')}`));
    for (let i = 0; i < header.length; i++) reader.push(header.subarray(i, i + 1));
    expect(copied).toBe(header.length);
  });

  it('payload and records take linear time', () => {
    const looksFor = (count: number): number => {
      const { bytes, looks } = counted(hex(`570603a10001${repeat('024040', count)}`));
      const reader = new FrameReader();
      expect(reader.push(bytes)).toHaveLength(count + 1);
      return looks();
    };
    expect(looksFor(2000)).toBeLessThanOrEqual(2.05 * looksFor(1000));
    const { bytes, looks } = counted(new Uint8Array(100_000));
    const reader = new FrameReader();
    reader.push(hex('570101a0'));
    reader.push(bytes);
    expect(looks()).toBe(0);
  });
});

describe('memory', () => {
  it('reader allocates memory once and within the limit, for any data', { timeout }, () => {
    const seeds = [...VECTORS.vectors, ...VECTORS.accept, ...VECTORS.reject]
      .map(({ hex: octets }) => octets)
      .filter((octets) => octets.length > 0);
    const base = fc.oneof(
      fc.constantFrom(...seeds).map(hex),
      arbitraryFrame.map((frame) => encodeFrame(frame)),
      fc
        .uint8Array({ maxLength: 60 })
        .map((tail) => Uint8Array.of(0x57, (tail[0] ?? 0) % 8, ...tail)),
    );
    const change = fc.tuple(
      fc.nat(),
      fc.oneof(
        fc.nat(255),
        fc.constantFrom(0x1b, 0x40, 0x5b, 0x7f, 0x80, 0x9b, 0xbb, 0xbf, 0xc0, 0xff),
      ),
      fc.constantFrom('set', 'insert', 'cut', 'end'),
    );
    const roles = fc.constantFrom<StreamRole | undefined>(
      undefined,
      'uni',
      'initiating',
      'reply',
      'control',
      'transfer',
      'reverse',
    );
    let accepted = 0;
    fc.assert(
      fc.property(
        base,
        fc.array(change, { maxLength: 4 }),
        fc.integer({ min: 1, max: 30 }),
        roles,
        fc.integer({ min: 1, max: 400 }),
        (octets, changes, size, stream, maxHeaderBytes) => {
          const mutated = [...octets];
          for (const [place, value, way] of changes) {
            const at = place % (mutated.length + 1);
            if (way === 'set') mutated[at] = value;
            else if (way === 'insert') mutated.splice(at, 0, value);
            else if (way === 'cut') mutated.splice(at, 1);
            else mutated.length = at;
          }
          const asked: number[] = [];
          const reader = watchedReader({
            stream,
            maxHeaderBytes,
            allocate: (length) => {
              asked.push(length);
              return new Uint8Array(length);
            },
          });
          let frame: Frame | undefined;
          try {
            for (let i = 0; i < mutated.length; i += size) {
              for (const event of reader.push(Uint8Array.from(mutated.slice(i, i + size)))) {
                if (event.type === 'frame') frame = event.frame;
              }
            }
            reader.end();
            accepted++;
          } catch (error) {
            // The only possible error is that of this package, with a position in the stream.
            if (!(error instanceof WeidaDecodeError)) throw error;
            expect(error.offset).toBeLessThanOrEqual(mutated.length);
            expect(error.clause).toMatch(/^(W-\d{3}|NOTE-\d+)$/);
          }
          expect(asked.length).toBeLessThanOrEqual(1);
          for (const length of asked) {
            expect(length).toBeLessThanOrEqual(Math.min(maxHeaderBytes, 16_384));
          }
          if (frame !== undefined) expect(FRAME_KINDS).toContain(frame.kind);
        },
      ),
      { numRuns: numRuns * 2 },
    );
    expect(accepted).toBeGreaterThan(numRuns / 20);
  });

  it('reader allocates no memory for announced lengths or counts', () => {
    const sizes: unknown[] = [];
    const real = Uint8Array;
    vi.stubGlobal(
      'Uint8Array',
      class extends real {
        constructor(length: number) {
          super(length);
          sizes.push(length);
        }
      },
    );
    const bombs = [
      'a1005bffffffffffffffff',
      'a1007bffffffffffffffff',
      'a1075bffffffffffffffff',
      'a1075a7fffffff',
      'a209010a9bffffffffffffffff',
      'a118409bffffffffffffffff',
      'a11840bbffffffffffffffff',
      'a118405bffffffffffffffff',
      'a118407bffffffffffffffff',
      'bbffffffffffffffff',
      'a1011bffffffffffffffff',
    ];
    const octets = bombs.map((bomb) => Buffer.from(bomb, 'hex'));
    for (const bomb of octets) for (const kind of FRAME_KINDS) errorOfOrFrame(kind, bomb);
    expect(sizes).toEqual([]);
    decodeHeader('DATA', Buffer.from(`a1075820${'11'.repeat(32)}`, 'hex'));
    expect(sizes).toEqual([32]);
  });
});

function errorOfOrFrame(kind: Frame['kind'], octets: Uint8Array): void {
  try {
    decodeHeader(kind, octets);
  } catch (error) {
    if (!(error instanceof WeidaDecodeError)) throw error;
  }
}

describe('hostile names', () => {
  it('topics and paths like __proto__ have no side effects', () => {
    const index = new TopicFilterIndex<number>();
    for (const [i, filter] of [
      '__proto__',
      'constructor.prototype',
      'toString',
      'hasOwnProperty.#',
    ].entries()) {
      index.add(TopicFilter.parse(filter), i);
    }
    expect(index.match('__proto__')).toEqual([0]);
    expect(index.match('constructor.prototype')).toEqual([1]);
    expect(index.match('valueOf')).toEqual([]);
    expect(({} as Record<string, unknown>).here).toBeUndefined();
  });

  it('extension keys never become members of a frame', () => {
    expect(Object.keys(decodeHeader('DATA', hex('a2184001190100f6')))).toEqual(['kind']);
  });
});

describe('the index of filters', () => {
  it('filter index ignores filters without a common segment', () => {
    const index = new TopicFilterIndex<number>();
    for (let i = 0; i < 5000; i++) index.add(TopicFilter.parse(`s${i}.*.temp`), i);
    const get = vi.spyOn(Map.prototype, 'get');
    expect(index.match('s7.x.temp')).toEqual([7]);
    expect(get.mock.calls.length).toBeLessThan(12);
  });

  it('filter index accepts the longest filter and topics of any length', () => {
    const index = new TopicFilterIndex<string>();
    const dots = '.'.repeat(256);
    index.add(TopicFilter.parse(dots), 'dots');
    index.add(TopicFilter.parse(`${'*.'.repeat(127)}#`), 'stars');
    expect(index.match(dots).sort()).toEqual(['dots', 'stars']);
    expect(index.match('x.'.repeat(100_000))).toEqual(['stars']);
  });
});

describe('the codecs of local transports', () => {
  it('readers for local transports only throw errors of this package', () => {
    fc.assert(
      fc.property(
        fc.uint8Array({ maxLength: 60 }),
        fc.integer({ min: 1, max: 9 }),
        (octets, size) => {
          const reader = new PipeReader();
          for (const read of [
            (i: number) => reader.push(octets.subarray(i, i + size)),
            (i: number) => decodeLocalPreamble(octets.subarray(0, i + size)),
          ]) {
            try {
              for (let i = 0; i < octets.length; i += size) read(i);
            } catch (error) {
              expect(error).toBeInstanceOf(WeidaDecodeError);
            }
          }
        },
      ),
      { numRuns: 3000 },
    );
  });

  it('readers for local transports do not keep payload', () => {
    const reader = new PipeReader();
    const chunk = hex('0004000000aabb');
    const [event] = reader.push(chunk);
    expect((event as { bytes: Uint8Array }).bytes.buffer).toBe(chunk.buffer);
  });
});

it('invalid header does not affect the next one', () => {
  for (const { hex: octets, frame } of VECTORS.reject) {
    if (frame !== 'RECORD') {
      errorOf(() => {
        new FrameReader().push(hex(octets));
        return new FrameReader().push(hex('00'));
      });
    }
  }
  expect(decodeHeader('SUBSCRIBE', hex('a200632f6d64016370782e'))).toEqual({
    kind: 'SUBSCRIBE',
    endpoint: '/md',
    filter: 'px.',
  });
  expect(encodeFrame({ kind: 'DATA' })).toEqual(hex('570101a0'));
});

it('failed encoding does not affect the next one', () => {
  for (const bad of [
    { kind: 'DATA', endpoint: 'a', topic: 5 },
    { kind: 'HELLO', versions: [0], maxHeaderBytes: -1 },
    { kind: 'CREDIT', endpoint: 'a', filter: '*a' },
  ]) {
    expect(() => encodeFrame(bad as unknown as Frame)).toThrow();
  }
  expect(encodeFrame({ kind: 'ERROR', code: 5 })).toEqual(hex('570203a10005'));
});

describe('a mistake of the caller', () => {
  const rejected = (call: () => unknown): string => {
    try {
      call();
    } catch (error) {
      if (error instanceof WeidaEncodeError) return `${error.code} ${error.field} ${error.clause}`;
      return error instanceof Error ? error.name : 'not an error';
    }
    return 'nothing';
  };
  const frame = encodeFrame({ kind: 'DATA', endpoint: '/t' });

  it('data that is not a Uint8Array throws TypeError', () => {
    const others = [
      frame.slice().buffer,
      new DataView(frame.slice().buffer),
      new Uint16Array(frame),
      new Int8Array(frame),
      [...frame],
      'W',
      null,
      undefined,
    ];
    for (const other of others as unknown as Uint8Array[]) {
      for (const call of [
        () => new FrameReader().push(other),
        () => decodeFrame(other),
        () => decodeHeader('DATA', other),
        () => decodeLocalPreamble(other),
        () => new PipeReader().push(other),
        () => encodePipeChunk({ type: 'payload', bytes: other }),
      ]) {
        expect(rejected(call)).toBe('TypeError');
      }
    }
  });

  it('typed arrays of other realms, shared memory, Buffers and views are accepted', () => {
    const shared = new Uint8Array(new SharedArrayBuffer(frame.length));
    shared.set(frame);
    const larger = new Uint8Array(frame.length + 9);
    larger.set(frame, 4);
    const foreign: unknown = Object.setPrototypeOf(
      frame.slice(),
      Object.create(Object.getPrototypeOf(Uint8Array.prototype) as object) as object,
    );
    for (const octets of [
      shared,
      Buffer.from(frame),
      larger.subarray(4, 4 + frame.length),
      foreign as Uint8Array,
    ]) {
      expect(new FrameReader().push(octets)).toMatchObject([
        { type: 'frame', frame: { endpoint: '/t' } },
      ]);
    }
    const producer: unknown = Object.setPrototypeOf(
      new Uint8Array(32),
      Object.create(Object.getPrototypeOf(Uint8Array.prototype) as object) as object,
    );
    expect(toHex(encodeFrame({ kind: 'DATA', producer: producer as Uint8Array }))).toContain(
      '075820',
    );
  });

  it('unknown kinds, roles, transfers and authorizations throw TypeError', () => {
    for (const name of ['', 'constructor', '__proto__', 'denied', null] as unknown as never[]) {
      expect(rejected(() => decodeHeader(name, frame.subarray(3)))).toBe('TypeError');
      expect(rejected(() => new FrameReader({ stream: name }))).toBe('TypeError');
      expect(rejected(() => encodeFrame({ kind: 'DATA' }, { stream: name }))).toBe('TypeError');
      expect(rejected(() => encodeLocalPreamble({ role: name, token: new Uint8Array(16) }))).toBe(
        'TypeError',
      );
    }
  });

  it('guarantee sets accept bigints like numbers [W-299, W-303, W-305]', () => {
    const offering = (offered: object, required?: object): Frame => ({
      ...hello(),
      guaranteesOffered: offered,
      guaranteesRequired: required as GuaranteeSet,
    });
    expect(toHex(encodeFrame(offering({ delivery: 0n, acknowledgement: 1n })))).toBe(
      toHex(encodeFrame(hello())),
    );
    expect(toHex(encodeFrame(offering({ ordering: 1n }, { ordering: 1n })))).toBe(
      toHex(encodeFrame(offering({ ordering: 1 }, { ordering: 1 }))),
    );
    expect(
      rejected(() =>
        encodeFrame(offering({ backpressure: 4n, ordering: 2n }, { backpressure: 4n })),
      ),
    ).toBe('forbidden-combination guaranteesOffered.backpressure W-305');
    expect(rejected(() => encodeFrame(offering({ deduplication: 1n })))).toBe(
      'forbidden-combination guaranteesOffered.dedupWindowMs W-303',
    );
    const plain = hello({ offered: { deduplication: 1, dedupWindowMs: 5, backpressure: 2 } });
    const big = hello({
      offered: { deduplication: 1n, dedupWindowMs: 5n, backpressure: 2n } as never,
    });
    expect(negotiate(big, plain)).toEqual(negotiate(plain, plain));
    expect(negotiate(plain, big)).toEqual(negotiate(plain, plain));
  });
});

describe('an error of a local layer', () => {
  it('readers for local transports throw the same error at every later call [W-028, W-054]', () => {
    const reader = new PipeReader();
    const first = errorOf(() => reader.push(hex('09')));
    expect(errorOf(() => reader.push(hex('01')))).toBe(first);
    expect(errorOf(() => decodeLocalPreamble(hex('0901')))).toEqual(
      errorOf(() => decodeLocalPreamble(hex('09'))),
    );
  });
});
