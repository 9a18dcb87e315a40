// Turns a header, which is a CBOR map with integer keys, into one of the frames in frames.ts.
import { checkBytes, utf8Length } from './bytes.js';
import { CborReader } from './cbor-reader.js';
import {
  type DataFrame,
  type Frame,
  FRAME_KINDS,
  type FrameKind,
  type HelloFrame,
} from './frames.js';
import { DIMENSIONS, firstUnmet, guaranteeIssue, type GuaranteeSet } from './guarantees.js';
import type { Uint } from './integers.js';
import { MAX_REPORT_LEVELS, MAX_TEXT_BYTES, PRODUCER_BYTES } from './limits.js';
import { type CompletionLevel, isLevel, LEVEL } from './reports.js';
import { filterIssue } from './topic-filter.js';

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
const GUARANTEES = DIMENSIONS.map(({ name, max, clause }): Field => ({
  name,
  read: () => reader.choice(name, max, clause),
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
  return readHeader(kind, header, 0, header.length, offset);
}

/** Decodes the header in `bytes[start..end)`. `offset` is its position in the stream. */
export function readHeader(
  kind: FrameKind,
  bytes: Uint8Array,
  start: number,
  end: number,
  offset: number,
): Frame {
  reader.open(bytes, start, end, offset);
  try {
    if (kind === 'DATA') return readData();
    if (kind === 'SUBSCRIBE' || kind === 'UNSUBSCRIBE') return readSubscription(kind);
    if (!FRAME_KINDS.includes(kind)) {
      throw new TypeError(`the frame kind must be one of ${FRAME_KINDS.join(', ')}`);
    }
    return kind === 'HELLO' ? readHello() : readFields(kind, { CREDIT, CURSOR, ERROR }[kind]);
  } finally {
    reader.close();
  }
}

/**
 * Reads `count` entries of a map and skips unknown keys, which later versions may add. Stores the
 * byte offset of each value in `offsets`, for errors.
 */
function readEntries(
  count: number,
  fields: readonly Field[],
  offsets: Record<string, number>,
): Record<string, unknown> {
  const values: Record<string, unknown> = {};
  let key: Uint = -1;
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
  return values;
}

/** Reads a whole header, and throws if a required field is missing. */
function readFields(
  kind: FrameKind,
  fields: readonly Field[],
  offsets: Record<string, number> = {},
): Frame {
  const start = reader.at;
  const values = readEntries(reader.headerMap(), fields, offsets);
  reader.finish();

  const missingKey = fields.findIndex(({ name, isOptional }) => !isOptional && !(name in values));
  if (missingKey >= 0) {
    reader.failAt(start, 'missing-key', 'W-122', `${kind} without key ${missingKey}`);
  }
  return { kind, ...values } as Frame;
}

function readHello(): HelloFrame {
  // Omitting `guaranteesRequired` requires the defaults, which can still exceed the offer. The
  // error then points at the start of the header; otherwise `readFields` overwrites this offset.
  const offsets = { guaranteesRequired: reader.at };
  const frame = readFields('HELLO', HELLO, offsets) as HelloFrame;
  const excess = firstUnmet(frame.guaranteesOffered ?? {}, frame.guaranteesRequired ?? {});
  if (excess === undefined) return frame;
  return reader.failAt(
    offsets.guaranteesRequired,
    'requires-more-than-offered',
    'W-190',
    `HELLO requires more ${excess} than it offers`,
  );
}

function readGuarantees(): GuaranteeSet {
  const start = reader.at;
  const offsets: Record<string, number> = {};
  const set = readEntries(reader.map(), GUARANTEES, offsets);
  const issue = guaranteeIssue(set);
  if (issue === undefined) return set;
  return reader.failAt(
    offsets[issue.dimension] ?? start,
    'guarantee-combination',
    issue.clause,
    `${issue.dimension} ${issue.detail}`,
  );
}

// SUBSCRIBE and DATA do not use a list of fields, because assigning to fixed names is faster than
// `values[name]`.
function readSubscription(kind: 'SUBSCRIBE' | 'UNSUBSCRIBE'): Frame {
  const start = reader.at;
  let endpoint: string | undefined;
  let filter: string | undefined;
  let key: Uint = -1;
  for (let remaining = reader.headerMap(); remaining > 0; remaining--) {
    key = reader.key(key);
    if (key === 0) endpoint = readEndpoint();
    else if (key === 1) filter = readFilter();
    else reader.skip();
  }
  reader.finish();
  if (endpoint !== undefined && filter !== undefined) return { kind, endpoint, filter };
  return reader.failAt(
    start,
    'missing-key',
    'W-122',
    `${kind} without key ${endpoint === undefined ? 0 : 1}`,
  );
}

function readFilter(): string {
  const filter = reader.text(MAX_TEXT_BYTES.filter);
  const issue = filterIssue(filter);
  if (issue === undefined) return filter;
  // The reader is at the end of the filter, so count back to the offending character.
  return reader.failAt(
    reader.at - utf8Length(filter.slice(issue.index)),
    issue.code,
    issue.clause,
    issue.detail,
  );
}

type DataDraft = { -readonly [K in keyof DataFrame]: DataFrame[K] };

function readData(): DataFrame {
  const frame: DataDraft = { kind: 'DATA' };
  // Offset of `reportId` or `report`, which must appear together. It stays 0 if both are absent.
  let reportAt = 0;
  let key: Uint = -1;
  for (let remaining = reader.headerMap(); remaining > 0; remaining--) {
    key = reader.key(key);
    if (key === 9 || key === 10) reportAt = reader.at;
    // Extracting this switch into a function makes header decoding 8% slower.
    switch (key) {
      case 0:
        frame.endpoint = readEndpoint();
        break;
      case 1:
        frame.contentLen = reader.uint();
        break;
      case 2:
        frame.contentType = reader.text(MAX_TEXT_BYTES.contentType);
        break;
      case 3:
        frame.traceparent = reader.text(MAX_TEXT_BYTES.traceparent);
        break;
      case 4:
        frame.tracestate = reader.text(MAX_TEXT_BYTES.tracestate);
        break;
      case 5:
        frame.topic = reader.text(MAX_TEXT_BYTES.topic);
        break;
      case 6:
        frame.sequence = reader.uint();
        break;
      case 7:
        frame.producer = reader.bytes(PRODUCER_BYTES);
        break;
      case 8:
        frame.achieved = reader.choice('achieved', LEVEL.processed, 'W-232') as CompletionLevel;
        break;
      case 9:
        frame.reportId = reader.uint();
        break;
      case 10:
        frame.report = readReport();
        break;
      case 11:
        frame.reportMode = reader.choice('report_mode', 1, 'W-205') as 0 | 1;
        break;
      case 12:
        // Attempts start at 1, so read 0 as the first delivery (NOTE-6).
        frame.deliveryAttempt = reader.uint() || 1;
        break;
      default:
        reader.skip();
    }
  }
  reader.finish();
  if (reportAt > 0 && frame.reportId === undefined) {
    return reader.failAt(reportAt, 'report-pairing', 'W-233', 'report without report_id');
  }
  if (reportAt > 0 && frame.report === undefined) {
    return reader.failAt(reportAt, 'report-pairing', 'W-234', 'report_id without report');
  }
  return frame;
}

function readReport(): readonly Uint[] {
  const at = reader.at;
  const report = reader.uints(MAX_REPORT_LEVELS, 'W-236');
  if (report.length === 0) return reader.failAt(at, 'report-empty', 'NOTE-4', 'report is empty');
  for (const [i, level] of report.entries()) {
    const previous = report[i - 1] ?? -1;
    if (!isLevel(level)) {
      return reader.failAt(at, 'undefined-value', 'W-237', `report level ${level} is not defined`);
    }
    if (level <= previous) {
      return reader.failAt(at, 'report-order', 'W-235', `report level ${level} after ${previous}`);
    }
  }
  return report;
}
