import { isDeepStrictEqual } from 'node:util';

import { decode, encode } from 'cborg';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';

import { encodeHeader } from '../src/encode-frame.js';
import {
  decodeFrame,
  decodeHeader,
  encodeFrame,
  encodeRecord,
  type Frame,
  FRAME_KINDS,
  type Uint,
  WeidaDecodeError,
} from '../src/index.js';
import {
  arbitraryFrame,
  arbitraryRecord,
  arbitrarySet,
  arbitraryText,
  arbitraryUint,
} from './arbitraries.js';
import { hex, readPieces, toHex, VECTORS } from './support.js';

/** 2,000 cases, or the number in AEPKIT_RUNS. */
const numRuns = Number(process.env.AEPKIT_RUNS ?? 2000);
const timeout = 60_000 + 10 * numRuns;

/** Members by key, written again independently of the source to check the other library. */
const KEYS: Record<Frame['kind'], readonly string[]> = {
  HELLO: [
    'versions',
    'maxHeaderBytes',
    'maxTransfers',
    'capabilities',
    'requiredCapabilities',
    'guaranteesOffered',
    'guaranteesRequired',
  ],
  DATA: [
    'endpoint',
    'contentLen',
    'contentType',
    'traceparent',
    'tracestate',
    'topic',
    'sequence',
    'producer',
    'achieved',
    'reportId',
    'report',
    'reportMode',
    'deliveryAttempt',
  ],
  ERROR: ['code', 'message'],
  SUBSCRIBE: ['endpoint', 'filter'],
  UNSUBSCRIBE: ['endpoint', 'filter'],
  CREDIT: ['endpoint', 'filter', 'limit'],
  CURSOR: ['reportId'],
};
const SET_KEYS = [
  'delivery',
  'acknowledgement',
  'durability',
  'replicas',
  'ordering',
  'deduplication',
  'dedupWindowMs',
  'backpressure',
  'producerNaming',
  'controlIsolated',
];

/**
 * The library removes a byte-order mark at the start of a string. We keep it, so compare without
 * it.
 */
function withoutMark(frame: Frame): Record<string, unknown> {
  return Object.fromEntries(
    Object.entries(frame).map(([name, value]) => [
      name,
      typeof value === 'string' && value.startsWith('\uFEFF') ? value.slice(1) : (value as unknown),
    ]),
  );
}

function named(map: Map<Uint, unknown>, names: readonly string[]): Record<string, unknown> {
  const fields: Record<string, unknown> = {};
  for (const [key, value] of map) {
    const name = names[Number(key)];
    if (name !== undefined) {
      fields[name] = value instanceof Map ? named(value as Map<Uint, unknown>, SET_KEYS) : value;
    }
  }
  if (fields.deliveryAttempt === 0) fields.deliveryAttempt = 1;
  return fields;
}

function numbered(fields: object, names: readonly string[]): Map<number, unknown> {
  const entries = Object.entries(fields)
    .filter(([name]) => name !== 'kind')
    .map(([name, value]): [number, unknown] => [
      names.indexOf(name),
      value?.constructor === Object ? numbered(value as object, SET_KEYS) : value,
    ]);
  return new Map(entries.sort(([a], [b]) => a - b));
}

/** Returns what the independent library reads, or `undefined` if it throws. */
function independent(octets: Uint8Array): Map<Uint, unknown> | undefined {
  try {
    const map: unknown = decode(octets, {
      useMaps: true,
      allowIndefinite: false,
      rejectDuplicateMapKeys: true,
      strict: false,
    });
    return map instanceof Map ? (map as Map<Uint, unknown>) : undefined;
  } catch {
    return undefined;
  }
}

function ours(kind: Frame['kind'], octets: Uint8Array): Frame | WeidaDecodeError {
  try {
    return decodeHeader(kind, octets);
  } catch (error) {
    if (error instanceof WeidaDecodeError) return error;
    throw error;
  }
}

/**
 * Compares with `===` and only calls `expect` for differences, because a million calls would take
 * too long.
 */
function expectSame(found: unknown, wanted: unknown): void {
  if (!isDeepStrictEqual(found, wanted)) expect(found).toStrictEqual(wanted);
}

const extension: fc.Arbitrary<unknown> = fc.letrec((tie) => ({
  value: fc.oneof(
    { depthSize: 'small', withCrossShrink: true },
    arbitraryUint,
    arbitraryText(100),
    fc.uint8Array({ maxLength: 40 }),
    fc.constantFrom(true, false, null, undefined),
    fc.integer({ min: -1000, max: -1 }),
    tie('list'),
    tie('map'),
  ),
  list: fc.array(tie('value'), { maxLength: 3 }),
  map: fc
    .array(fc.tuple(fc.nat(200), tie('value')), { maxLength: 3 })
    .map((entries) => new Map(entries.sort(([a], [b]) => a - b))),
})).value;

const depthOf = (value: unknown): number => {
  const isContainer = value instanceof Map || Array.isArray(value);
  const inside = isContainer ? [...value.values()] : [];
  return inside.length === 0 ? 0 : 1 + Math.max(...inside.map(depthOf));
};

describe('generated frames', () => {
  it('encoding and decoding returns the same frame and bytes', { timeout }, () => {
    fc.assert(
      fc.property(arbitraryFrame, fc.uint8Array({ maxLength: 20 }), (frame, payload) => {
        const octets = encodeFrame(frame);
        const whole = new Uint8Array(octets.length + (frame.kind === 'DATA' ? payload.length : 0));
        whole.set(octets);
        whole.set(payload.subarray(0, whole.length - octets.length), octets.length);
        const read = decodeFrame(whole);
        expectSame(read.frame, frame);
        expectSame(toHex(read.payload), toHex(whole.subarray(octets.length)));
        expectSame(toHex(encodeFrame(read.frame)), toHex(octets));
      }),
      { numRuns },
    );
  });

  it('encoding and decoding returns the same records', { timeout }, () => {
    fc.assert(
      fc.property(fc.array(arbitraryRecord, { maxLength: 8 }), (records) => {
        const octets = Uint8Array.from(
          [hex('570603a10001'), ...records.map(encodeRecord)].flatMap((part) => [...part]),
        );
        expect(decodeFrame(octets).records).toStrictEqual(records);
      }),
      { numRuns: numRuns / 10 },
    );
  });
});

describe('an independent CBOR library', () => {
  it('independent CBOR library writes the same bytes', { timeout }, () => {
    fc.assert(
      fc.property(arbitraryFrame, (frame) => {
        expectSame(toHex(encodeHeader(frame)), toHex(encode(numbered(frame, KEYS[frame.kind]))));
      }),
      { numRuns },
    );
  });

  it(
    'independent CBOR library reads the same values from valid headers with extensions',
    { timeout },
    () => {
      fc.assert(
        fc.property(
          arbitraryFrame,
          fc.array(fc.tuple(fc.integer({ min: 13, max: 1000 }), extension), { maxLength: 3 }),
          (frame, extensions) => {
            const map = new Map([
              ...numbered(frame, KEYS[frame.kind]),
              ...extensions.sort(([a], [b]) => a - b),
            ]);
            const octets = encode(map);
            const found = ours(frame.kind, octets);
            if (extensions.some(([, value]) => depthOf(value) > 8)) {
              expect(found).toMatchObject({ code: 'too-deep' });
            } else {
              expect(found).toStrictEqual(frame);
              expect(withoutMark(frame)).toEqual({
                kind: frame.kind,
                ...named(independent(octets)!, KEYS[frame.kind]),
              });
            }
          },
        ),
        { numRuns: numRuns / 2 },
      );
    },
  );

  it(
    'independent CBOR library accepts all modified headers that we accept, and reads the same values',
    { timeout },
    () => {
      const seeds = [...VECTORS.vectors, ...VECTORS.accept]
        .filter(({ frame }) => frame !== 'RECORD')
        .map(({ hex: octets }) => octets);
      const changed = fc.oneof(
        arbitraryFrame.map((frame) => [frame.kind, encodeHeader(frame)] as const),
        fc.constantFrom(...seeds).map((octets) => {
          const stream = hex(octets);
          // The two highest bits of the length state its size.
          const lengthBytes = 1 << (stream[2]! >> 6);
          return [FRAME_KINDS[stream[1]!]!, stream.subarray(2 + lengthBytes)] as const;
        }),
      );
      const changes = fc.array(
        fc.tuple(
          fc.nat(),
          fc.oneof(
            fc.nat(255),
            fc.constantFrom(0x18, 0x1b, 0x60, 0x80, 0xa0, 0xbf, 0xc0, 0xf6, 0xf9, 0xff),
          ),
          fc.constantFrom('set', 'insert', 'cut', 'flip'),
        ),
        { minLength: 1, maxLength: 3 },
      );
      let both = 0;
      fc.assert(
        fc.property(changed, changes, ([kind, header], list) => {
          const octets = [...header];
          for (const [place, value, way] of list) {
            const at = place % (octets.length + 1);
            if (way === 'set') octets[at] = value;
            else if (way === 'insert') octets.splice(at, 0, value);
            else if (way === 'cut') octets.splice(at, 1);
            else octets[at] = (octets[at] ?? 0) ^ (1 << (value & 7));
          }
          const bytes = Uint8Array.from(octets);
          const found = ours(kind, bytes);
          if (found instanceof WeidaDecodeError) return;
          both++;
          const map = independent(bytes);
          expect(map).toBeDefined();
          expect(withoutMark(found)).toEqual({ kind, ...named(map!, KEYS[kind]) });
        }),
        { numRuns: numRuns * 2 },
      );
      expect(both).toBeGreaterThan(numRuns / 20);
    },
  );
});

it('longest header of each kind can be encoded and decoded', () => {
  const list = Array.from({ length: 64 }, () => 2n ** 64n - 1n);
  const set = {
    delivery: 2,
    acknowledgement: 4,
    durability: 1,
    replicas: 2n ** 64n - 1n,
    ordering: 4,
    deduplication: 1,
    dedupWindowMs: 2n ** 64n - 1n,
    backpressure: 4,
    producerNaming: 1,
    controlIsolated: 1,
  } as const;
  const most = 2n ** 64n - 1n;
  const strings = (length: number): string => '\u{10ffff}'.repeat(length / 4);
  const frames: Frame[] = [
    {
      kind: 'HELLO',
      versions: list,
      maxHeaderBytes: most,
      maxTransfers: most,
      capabilities: list,
      requiredCapabilities: list,
      guaranteesOffered: set,
      guaranteesRequired: set,
    },
    {
      kind: 'DATA',
      endpoint: strings(512),
      contentLen: most,
      contentType: strings(256),
      traceparent: strings(128),
      tracestate: strings(512),
      topic: strings(256),
      sequence: most,
      producer: new Uint8Array(32).fill(255),
      achieved: 5,
      reportId: most,
      report: Array.from({ length: 16 }, (_, i) => most - 15n + BigInt(i)),
      reportMode: 1,
      deliveryAttempt: most,
    },
    { kind: 'ERROR', code: most, message: strings(1024) },
    { kind: 'CREDIT', endpoint: strings(512), filter: strings(256), limit: most },
  ];
  for (const frame of frames) {
    const octets = encodeFrame(frame);
    expect(decodeFrame(octets).frame).toStrictEqual(frame);
    expect(octets.length).toBeLessThan(2200);
  }
});

it('encoding and decoding returns a guarantee set without core levels', () => {
  fc.assert(
    fc.property(arbitrarySet, (set) => {
      const least = {
        acknowledgement: 0,
        backpressure: set.backpressure,
        producerNaming: set.producerNaming,
      } as const;
      const hello = {
        kind: 'HELLO',
        versions: [0],
        maxHeaderBytes: 1,
        maxTransfers: 1,
        capabilities: [],
        requiredCapabilities: [],
        guaranteesOffered: set,
        guaranteesRequired: least,
      } as const;
      const octets = encodeFrame(hello);
      expect(toHex(encodeFrame(readPieces([octets]).frame!))).toBe(toHex(octets));
    }),
    { numRuns: 2000 },
  );
});
