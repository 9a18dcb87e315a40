import { readFileSync } from 'node:fs';

import {
  type CursorRecord,
  decodeFrame,
  type Frame,
  FRAME_KINDS,
  FrameReader,
  type FrameReaderOptions,
  WeidaDecodeError,
} from '../src/index.js';

export function hex(text: string): Uint8Array {
  return Uint8Array.from(text.replaceAll(' ', '').match(/../g) ?? [], (pair) =>
    Number.parseInt(pair, 16),
  );
}

export function toHex(bytes: Uint8Array): string {
  return Buffer.from(bytes).toString('hex');
}

/** Returns the bytes of a stream with one frame, from its kind and its header in hex. */
export function stream(kind: Frame['kind'], header: string): Uint8Array {
  const octets = hex(header);
  const length =
    octets.length < 64 ? [octets.length] : [0x40 | (octets.length >> 8), octets.length & 0xff];
  return Uint8Array.of(0x57, FRAME_KINDS.indexOf(kind), ...length, ...octets);
}

/** Returns the error that a function throws. */
export function errorOf(call: () => unknown): WeidaDecodeError {
  try {
    call();
  } catch (error) {
    if (error instanceof WeidaDecodeError) return error;
    throw error;
  }
  throw new Error('nothing was rejected');
}

/** Returns `code clause` of the error for a stream with this header. */
export function rejection(kind: Frame['kind'], header: string): string {
  const { code, clause } = errorOf(() => decodeFrame(stream(kind, header)));
  return `${code} ${clause}`;
}

export function header(kind: Frame['kind'], text: string): Frame {
  return decodeFrame(stream(kind, text)).frame;
}

export interface Read {
  readonly frame?: Frame;
  readonly payload: string;
  readonly records: readonly CursorRecord[];
  readonly error?: string;
}

type WatchOptions = FrameReaderOptions & { allocate?: (length: number) => Uint8Array };

/** Returns a reader whose `new Uint8Array(length)` calls `allocate` instead. */
export function watchedReader({ allocate, ...options }: WatchOptions): FrameReader {
  const reader = new FrameReader(options);
  if (allocate === undefined) return reader;
  const real = Uint8Array;
  const watched = new Proxy(real, {
    construct: (_, [length]) => withUint8Array(real, () => allocate(length as number)),
    get: (_, key): unknown => (key === 'from' ? real.from.bind(real) : Reflect.get(real, key)),
  });
  const push = reader.push.bind(reader);
  reader.push = (chunk) => withUint8Array(watched, () => push(chunk));
  return reader;
}

function withUint8Array<T>(replacement: Uint8ArrayConstructor, call: () => T): T {
  const before = Uint8Array;
  globalThis.Uint8Array = replacement;
  try {
    return call();
  } finally {
    globalThis.Uint8Array = before;
  }
}

/** Reads a stream from these chunks, and ends it unless `fin` is false. */
export function readPieces(
  pieces: Iterable<Uint8Array>,
  options: WatchOptions & { fin?: boolean } = {},
): Read {
  const reader = watchedReader(options);
  let frame: Frame | undefined;
  let payload = '';
  const records: CursorRecord[] = [];
  let error: string | undefined;
  try {
    for (const piece of pieces) {
      for (const event of reader.push(piece)) {
        if (event.type === 'frame') frame = event.frame;
        else if (event.type === 'payload') payload += toHex(event.bytes);
        else records.push(event.record);
      }
    }
    if (options.fin !== false) reader.end();
  } catch (caught) {
    if (!(caught instanceof WeidaDecodeError)) throw caught;
    error = `${caught.code} ${caught.offset} ${caught.clause}`;
  }
  return { ...(frame && { frame }), payload, records, ...(error !== undefined && { error }) };
}

/** All ways to split a stream: in one chunk, in two at each position, and byte by byte. */
export function* allSplits(octets: Uint8Array): Generator<Uint8Array[]> {
  yield [octets];
  for (let cut = 0; cut <= octets.length; cut++) {
    yield [octets.subarray(0, cut), octets.subarray(cut)];
  }
  yield Array.from(octets, (_, i) => octets.subarray(i, i + 1));
}

export interface Vectors {
  readonly vectors: readonly Vector[];
  readonly reject: readonly (Vector & { rule: string; fin?: boolean })[];
  readonly accept: readonly (Vector & { payload_hex?: string })[];
  readonly context: readonly {
    name: string;
    stream: 'uni' | 'bidi-initiating' | 'bidi-reply';
    hex: string;
    outcome: string;
  }[];
  readonly open: readonly (Vector & { recommend: string })[];
  readonly match: readonly { filter: string; topic: string; match: boolean }[];
  readonly invalid_filters: readonly string[];
  readonly negotiation: readonly NegotiationVector[];
  readonly local: readonly {
    name: string;
    layer: string;
    hex: string;
    parsed?: Record<string, unknown>;
    verdict: string;
  }[];
}

export interface Vector {
  readonly name: string;
  readonly frame: Frame['kind'] | 'RECORD' | '-';
  readonly fields?: unknown;
  readonly hex: string;
}

interface NegotiationVector {
  readonly name: string;
  readonly ours: Record<string, unknown>;
  readonly theirs: Record<string, unknown>;
  readonly ours_result: NegotiationResult;
  readonly theirs_result: NegotiationResult;
  readonly connection_ok: boolean;
}

export interface NegotiationResult {
  readonly ok: boolean;
  readonly reason?: string;
  readonly version?: number;
  readonly send_max_header_bytes?: number;
  readonly guarantees?: Record<string, unknown>;
}

export const VECTORS = JSON.parse(
  readFileSync(new URL('../../../conformance/weida/vectors.json', import.meta.url), 'utf8'),
) as Vectors;

const camel = (name: string): string =>
  name.replace(/_(.)/g, (_, letter: string) => letter.toUpperCase());

/** Converts the fields of a test vector to the names of this package. */
export function fieldsOf(fields: unknown): Record<string, unknown> {
  return Object.fromEntries(
    Object.entries(fields as Record<string, unknown>).map(([name, value]) => {
      if (name === 'producer') return [name, hex(value as string)];
      if (name === 'guarantees_offered' || name === 'guarantees_required') {
        return [camel(name), fieldsOf(value)];
      }
      if (Array.isArray(value)) return [camel(name), value.map((item) => uintOf(item))];
      return [camel(name), TEXTS.has(name) ? value : uintOf(value)];
    }),
  );
}

const TEXTS = new Set([
  'endpoint',
  'content_type',
  'traceparent',
  'tracestate',
  'topic',
  'filter',
  'message',
]);

function uintOf(value: unknown): unknown {
  return typeof value === 'string' ? BigInt(value) : value;
}
