// Turns a header, which is a CBOR map with integer keys, into one of the frames in frames.ts.
import { checkBytes } from './bytes.js';
import { CborReader, type HeaderBytes } from './cbor-reader.js';
import { readData } from './decode-data.js';
import { type Frame, FRAME_KINDS, type FrameKind, type HelloFrame } from './frames.js';
import { DIMENSIONS, firstUnmet, guaranteeIssue, type GuaranteeSet } from './guarantees.js';
import type { Uint } from './integers.js';
import { MAX_TEXT_BYTES } from './limits.js';
import { filterIssue } from './topic-filter.js';
import { utf8Length } from './utf8.js';

/**
 * Shared to save an allocation per header. That's safe because decoding is synchronous and never
 * calls user code.
 */
const reader = new CborReader();

/** A field's index in its list is its CBOR key. */
interface Field {
  readonly name: string;
  readonly read: () => unknown;
  readonly isOptional?: true;
}

const readUint = (): Uint => reader.uint();
const readUints = (): readonly Uint[] => reader.uints();
const readEndpoint = (): string => reader.text(MAX_TEXT_BYTES.endpoint);

const HELLO: readonly Field[] = [
  { name: 'versions', read: readUints },
  { name: 'maxHeaderBytes', read: readUint },
  { name: 'maxTransfers', read: readUint },
  { name: 'capabilities', read: readUints },
  { name: 'requiredCapabilities', read: readUints },
  { name: 'guaranteesOffered', read: readGuarantees, isOptional: true },
  { name: 'guaranteesRequired', read: readGuarantees, isOptional: true },
];
const ERROR: readonly Field[] = [
  { name: 'code', read: readUint },
  { name: 'message', read: () => reader.text(MAX_TEXT_BYTES.message), isOptional: true },
];
const CREDIT: readonly Field[] = [
  { name: 'endpoint', read: readEndpoint },
  { name: 'filter', read: readFilter },
  { name: 'limit', read: readUint },
];
const CURSOR: readonly Field[] = [{ name: 'reportId', read: readUint }];
const GUARANTEES = DIMENSIONS.map((dimension): Field => ({
  name: dimension.name,
  read: () => reader.choice(dimension),
  isOptional: true,
}));

/**
 * Decodes a frame's CBOR header, without the preamble. The result doesn't reference the input.
 *
 * @param offset the header's position in the stream, for {@link WeidaDecodeError.offset}
 * @throws {@link WeidaDecodeError} if the header is invalid
 * @throws TypeError if an argument has the wrong type
 */
export function decodeHeader(kind: FrameKind, header: Uint8Array, offset = 0): Frame {
  checkBytes(header);
  return readHeader(kind, { bytes: header, start: 0, end: header.length, offset });
}

/** Like {@link decodeHeader}, for a header that's part of a larger chunk. */
export function readHeader(kind: FrameKind, header: HeaderBytes): Frame {
  reader.open(header);
  try {
    if (kind === 'DATA') return readData(reader);
    if (kind === 'SUBSCRIBE' || kind === 'UNSUBSCRIBE') return readSubscription(kind);
    if (!FRAME_KINDS.includes(kind)) {
      throw new TypeError(`the frame kind must be one of ${FRAME_KINDS.join(', ')}`);
    }
    if (kind === 'HELLO') return readHello();
    return { kind, ...readFields(kind, { CREDIT, CURSOR, ERROR }[kind]).values } as Frame;
  } finally {
    reader.close();
  }
}

/** The known fields of a map, by name. */
interface Entries {
  readonly values: Record<string, unknown>;
  /** Where each value starts, for errors. */
  readonly offsets: Record<string, number>;
}

/** Reads `count` entries of a map, skipping unknown keys, which later versions may add. */
function readEntries(count: number, fields: readonly Field[]): Entries {
  const values: Entries['values'] = {};
  const offsets: Entries['offsets'] = {};
  let key: Uint | undefined;
  for (let remaining = count; remaining > 0; remaining--) {
    key = reader.key(key);
    const field = fields[Number(key)];
    if (field === undefined) {
      reader.skip();
    } else {
      offsets[field.name] = reader.at;
      values[field.name] = field.read();
    }
  }
  return { values, offsets };
}

/** Reads a whole header, and throws if a required field is missing. */
function readFields(kind: FrameKind, fields: readonly Field[]): Entries {
  const start = reader.at;
  const entries = readEntries(reader.headerMap(), fields);
  reader.finish();
  for (const [key, { name, isOptional }] of fields.entries()) {
    if (!isOptional && !(name in entries.values)) failMissingKey(start, kind, key);
  }
  return entries;
}

function failMissingKey(at: number, kind: FrameKind, key: number): never {
  return reader.failAt(at, {
    code: 'missing-key',
    clause: 'W-122',
    detail: `${kind} without key ${key}`,
  });
}

function readHello(): HelloFrame {
  const start = reader.at;
  const { values, offsets } = readFields('HELLO', HELLO);
  const frame = { kind: 'HELLO', ...values } as HelloFrame;
  // Omitting `guaranteesRequired` requires the defaults, which can still exceed the offer.
  const excess = firstUnmet(frame.guaranteesOffered ?? {}, frame.guaranteesRequired ?? {});
  if (excess === undefined) return frame;
  return reader.failAt(offsets.guaranteesRequired ?? start, {
    code: 'requires-more-than-offered',
    clause: 'W-190',
    detail: `HELLO requires more ${excess} than it offers`,
  });
}

function readGuarantees(): GuaranteeSet {
  const start = reader.at;
  const { values: set, offsets } = readEntries(reader.map(), GUARANTEES);
  const issue = guaranteeIssue(set);
  if (issue === undefined) return set;
  return reader.failAt(offsets[issue.dimension] ?? start, {
    code: 'guarantee-combination',
    clause: issue.clause,
    detail: `${issue.dimension} ${issue.detail}`,
  });
}

/** Subscriptions are frequent, and assigning to fixed names is faster than a list of fields. */
function readSubscription(kind: 'SUBSCRIBE' | 'UNSUBSCRIBE'): Frame {
  const start = reader.at;
  let endpoint: string | undefined;
  let filter: string | undefined;
  let key: Uint | undefined;
  for (let remaining = reader.headerMap(); remaining > 0; remaining--) {
    key = reader.key(key);
    if (key === 0) endpoint = readEndpoint();
    else if (key === 1) filter = readFilter();
    else reader.skip();
  }
  reader.finish();
  if (endpoint === undefined) return failMissingKey(start, kind, 0);
  if (filter === undefined) return failMissingKey(start, kind, 1);
  return { kind, endpoint, filter };
}

function readFilter(): string {
  const filter = reader.text(MAX_TEXT_BYTES.filter);
  const issue = filterIssue(filter);
  if (issue === undefined) return filter;
  // The reader is at the end of the filter, so count back to the offending character.
  return reader.failAt(reader.at - utf8Length(filter.slice(issue.index)), issue);
}
