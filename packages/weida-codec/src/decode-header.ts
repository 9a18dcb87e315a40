// Turns a header, which is a CBOR map with integer keys, into one of the frames in frames.ts.
import { checkBytes } from './bytes.js';
import { CborReader, type HeaderBytes } from './cbor-reader.js';
import { readData } from './decode-data.js';
import {
  type CreditFrame,
  type CursorFrame,
  type ErrorFrame,
  type Frame,
  FRAME_KINDS,
  type FrameKind,
  type HelloFrame,
} from './frames.js';
import {
  DIMENSIONS,
  firstUnmet,
  type GuaranteeDimension,
  guaranteeIssue,
  type GuaranteeSet,
} from './guarantees.js';
import { CURSOR_KEY, ERROR_KEY, HELLO_KEY, SUBSCRIPTION_KEY } from './header-keys.js';
import type { Uint } from './integers.js';
import { MAX_TEXT_BYTES } from './limits.js';
import { filterIssue } from './topic-filter.js';
import { utf8Length } from './utf8.js';

/**
 * Shared to save an allocation per header. That's safe because decoding is synchronous and never
 * calls user code.
 */
const reader = new CborReader();

/** An entry of a CBOR map, and the member of `T` that it becomes. */
interface Field<T, Name extends keyof T = keyof T> {
  readonly key: number;
  readonly name: Name;
  readonly read: () => T[Name];
  readonly isOptional?: true;
}

/** Fields whose `read` returns the type of the member that they name. */
type Fields<T> = readonly { [Name in keyof T]-?: Field<T, Name> }[keyof T][];

const readUint = (): Uint => reader.uint();
const readUints = (): readonly Uint[] => reader.uints();
const readEndpoint = (): string => reader.text(MAX_TEXT_BYTES.endpoint);

const HELLO: Fields<HelloFrame> = [
  { key: HELLO_KEY.versions, name: 'versions', read: readUints },
  { key: HELLO_KEY.maxHeaderBytes, name: 'maxHeaderBytes', read: readUint },
  { key: HELLO_KEY.maxTransfers, name: 'maxTransfers', read: readUint },
  { key: HELLO_KEY.capabilities, name: 'capabilities', read: readUints },
  { key: HELLO_KEY.requiredCapabilities, name: 'requiredCapabilities', read: readUints },
  {
    key: HELLO_KEY.guaranteesOffered,
    name: 'guaranteesOffered',
    read: readGuarantees,
    isOptional: true,
  },
  {
    key: HELLO_KEY.guaranteesRequired,
    name: 'guaranteesRequired',
    read: readGuarantees,
    isOptional: true,
  },
];
const ERROR: Fields<ErrorFrame> = [
  { key: ERROR_KEY.code, name: 'code', read: readUint },
  {
    key: ERROR_KEY.message,
    name: 'message',
    read: () => reader.text(MAX_TEXT_BYTES.message),
    isOptional: true,
  },
];
const CREDIT: Fields<CreditFrame> = [
  { key: SUBSCRIPTION_KEY.endpoint, name: 'endpoint', read: readEndpoint },
  { key: SUBSCRIPTION_KEY.filter, name: 'filter', read: readFilter },
  { key: SUBSCRIPTION_KEY.limit, name: 'limit', read: readUint },
];
const CURSOR: Fields<CursorFrame> = [
  { key: CURSOR_KEY.reportId, name: 'reportId', read: readUint },
];

type Levels = Record<GuaranteeDimension, Uint>;

const GUARANTEES = DIMENSIONS.map((dimension): Field<Levels> => ({
  key: dimension.key,
  name: dimension.name,
  read: () => reader.choice(dimension),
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
    switch (kind) {
      case 'DATA':
        return readData(reader);
      case 'SUBSCRIBE':
      case 'UNSUBSCRIBE':
        return readSubscription(kind);
      case 'HELLO':
        return readHello();
      case 'CREDIT':
        return readFields<CreditFrame>(kind, CREDIT).frame;
      case 'CURSOR':
        return readFields<CursorFrame>(kind, CURSOR).frame;
      case 'ERROR':
        return readFields<ErrorFrame>(kind, ERROR).frame;
      default:
        throw new TypeError(`the frame kind must be one of ${FRAME_KINDS.join(', ')}`);
    }
  } finally {
    reader.close();
  }
}

/** Where each value starts, for errors. */
type Offsets<T> = Partial<Record<keyof T, number>>;

/** Reads `count` entries of a map, skipping unknown keys, which later versions may add. */
function readEntries<T>(
  count: number,
  fields: readonly Field<T>[],
): { values: Partial<T>; offsets: Offsets<T> } {
  const values: Partial<T> = {};
  const offsets: Offsets<T> = {};
  let key: Uint | undefined;
  for (let remaining = count; remaining > 0; remaining--) {
    key = reader.key(key);
    const field = fields.find((each) => each.key === key);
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
function readFields<T extends Frame>(
  kind: T['kind'],
  fields: readonly Field<T>[],
): { frame: T; offsets: Offsets<T> } {
  const start = reader.at;
  const { values, offsets } = readEntries(reader.headerMap(), fields);
  reader.finish();
  const missing = fields.find(({ name, isOptional }) => !isOptional && !(name in values));
  if (missing !== undefined) failMissingKey(start, kind, missing.key);
  return { frame: { kind, ...values } as T, offsets };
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
  const { frame, offsets } = readFields<HelloFrame>('HELLO', HELLO);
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
  const { values, offsets } = readEntries(reader.map(), GUARANTEES);
  // `choice` has checked the range of each level.
  const set = values as GuaranteeSet;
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
    if (key === SUBSCRIPTION_KEY.endpoint) endpoint = readEndpoint();
    else if (key === SUBSCRIPTION_KEY.filter) filter = readFilter();
    else reader.skip();
  }
  reader.finish();
  if (endpoint === undefined) return failMissingKey(start, kind, SUBSCRIPTION_KEY.endpoint);
  if (filter === undefined) return failMissingKey(start, kind, SUBSCRIPTION_KEY.filter);
  return { kind, endpoint, filter };
}

function readFilter(): string {
  const filter = reader.text(MAX_TEXT_BYTES.filter);
  const issue = filterIssue(filter);
  if (issue === undefined) return filter;
  // The reader is at the end of the filter, so count back to the offending character.
  return reader.failAt(reader.at - utf8Length(filter.slice(issue.index)), issue);
}
